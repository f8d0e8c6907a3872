package io.dkron.server.notify;

import io.dkron.agent.pem.OutboundTls;
import io.dkron.core.notification.DeliveryFailure;
import io.dkron.core.notification.NoticeText;
import io.dkron.core.template.Template;
import io.dkron.server.notify.MailTls.Mode;
import jakarta.mail.Address;
import jakarta.mail.AuthenticationFailedException;
import jakarta.mail.Message.RecipientType;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.eclipse.angus.mail.smtp.SMTPTransport;

/**
 * Sends mails by SMTP, one connection each. A password goes to another machine only through TLS.
 */
final class Mail implements Sender {
    private static final Set<String> HERE = Set.of("localhost", "127.0.0.1", "::1");
    private static final int MAX_CAUSES = 10;
    private static final Pattern TEMPORARY_REPLY = Pattern.compile("(^|; )(4\\d\\d\\b|\\[EOF])");

    /**
     * How to reach the server, and what to write.
     *
     * @param user sent with the password, if both are given
     * @param payload template of the body; empty for the summary
     */
    record Config(
            String host,
            int port,
            MailTls tls,
            String user,
            String password,
            String from,
            String subjectPrefix,
            Optional<Template> payload) {
        Config {
            Objects.requireNonNull(host, "host");
            Objects.requireNonNull(user, "user");
            Objects.requireNonNull(password, "password");
            Objects.requireNonNull(from, "from");
            Objects.requireNonNull(subjectPrefix, "subjectPrefix");
            Objects.requireNonNull(payload, "payload");
        }

        boolean signsIn() {
            return !user.isEmpty() && !password.isEmpty();
        }

        @Override
        public String toString() {
            return "Config[" + host + ":" + port + "]";
        }
    }

    private final Config config;
    private final OutboundTls outbound;
    private final ScheduledExecutorService later;
    private final Duration limit;
    private final Reached reached = new Reached();
    private final Redactor redactor;

    /** @param later closes connections that take too long */
    Mail(Config config, OutboundTls outbound, ScheduledExecutorService later, Duration limit) {
        this.config = Objects.requireNonNull(config, "config");
        this.outbound = Objects.requireNonNull(outbound, "outbound");
        this.later = Objects.requireNonNull(later, "later");
        this.limit = Objects.requireNonNull(limit, "limit");
        redactor = Redactor.ofLogin(config.user(), config.password());
    }

    @Override
    public Receipt send(Message message) throws NotDeliveredException {
        Recipients recipients = Recipients.of(message.notice().recipient());
        List<Address> left = reached.without(message.key(), recipients.addresses());
        if (left.isEmpty()) {
            throw new NotDeliveredException(recipients.faults());
        }
        if (config.tls().mode() == Mode.NONE && needsTls()) {
            throw new NotDeliveredException(
                    "mail-tls is none, but a password goes to another machine only through TLS");
        }
        SSLSocketFactory tls = config.tls().sockets(outbound);
        CuttableSockets sockets =
                new CuttableSockets(config.tls().mode() == Mode.IMPLICIT ? tls : SocketFactory.getDefault());
        ScheduledFuture<?> cut = later.schedule(sockets::cut, limit.toMillis(), TimeUnit.MILLISECONDS);
        Session session = Session.getInstance(properties(sockets, tls));
        try (SMTPTransport transport = (SMTPTransport) session.getTransport("smtp")) {
            MimeMessage mail = compose(session, message, recipients.addresses());
            if (config.signsIn()) {
                transport.connect(config.host(), config.port(), config.user(), config.password());
            } else {
                transport.connect(config.host(), config.port(), null, null);
            }
            transport.sendMessage(mail, left.toArray(Address[]::new));
            return new Receipt(redactor.apply(transport.getLastServerResponse()), recipients.faults());
        } catch (SendFailedException e) {
            boolean some = reached.add(message.key(), e.getValidSentAddresses());
            if (!some || e.getValidUnsentAddresses() != null && e.getValidUnsentAddresses().length > 0) {
                // It is sent again, only to those who did not get it.
                throw new NotDeliveredException(refusals(e), failure(e), e);
            }
            String faults = recipients.faults();
            return new Receipt("", "not to every address: " + refusals(e) + (faults.isEmpty() ? "" : "; " + faults));
        } catch (MessagingException e) {
            throw new NotDeliveredException(sockets.isCut() ? timeout() : diagnosis(e), failure(e), e);
        } finally {
            cut.cancel(false);
        }
    }

    /** A refused login or mail is not tried for long, unless the reply is temporary: that could lock the account. */
    private DeliveryFailure failure(MessagingException fault) {
        boolean refused = fault instanceof SendFailedException || fault instanceof AuthenticationFailedException;
        return refused && !TEMPORARY_REPLY.matcher(refusals(fault)).find()
                ? DeliveryFailure.REFUSED
                : DeliveryFailure.UNAVAILABLE;
    }

    private boolean needsTls() {
        return config.tls().mode() == Mode.STARTTLS || config.signsIn() && !HERE.contains(config.host());
    }

    private Properties properties(CuttableSockets sockets, SSLSocketFactory tls) {
        String time = Long.toString(limit.toMillis());
        Properties mail = new Properties();
        mail.setProperty("mail.smtp.connectiontimeout", time);
        mail.setProperty("mail.smtp.timeout", time);
        mail.setProperty("mail.smtp.quitwait", "false");
        mail.setProperty("mail.smtp.sendpartial", "true"); // one refused address does not stop the others
        if (config.tls().mode() == Mode.AUTO || config.tls().mode() == Mode.STARTTLS) {
            mail.setProperty("mail.smtp.starttls.enable", "true");
            mail.setProperty("mail.smtp.starttls.required", Boolean.toString(needsTls()));
            mail.put("mail.smtp.ssl.socketFactory", tls);
        }
        mail.setProperty("mail.smtp.ssl.checkserveridentity", "true");
        mail.put("mail.smtp.socketFactory", sockets);
        mail.setProperty("mail.smtp.socketFactory.fallback", "false");
        if (config.signsIn()) {
            mail.setProperty("mail.smtp.auth", "true");
            mail.setProperty("mail.smtp.auth.mechanisms", "PLAIN LOGIN");
        }
        return mail;
    }

    private MimeMessage compose(Session session, Message message, List<Address> recipients) throws MessagingException {
        MimeMessage mail = new Keyed(session, message.key());
        mail.setFrom(Recipients.inAscii(new InternetAddress(config.from())));
        mail.setRecipients(RecipientType.TO, recipients.toArray(Address[]::new));
        String charset = StandardCharsets.UTF_8.name();
        mail.setSubject(
                NoticeText.title(config.subjectPrefix(), message.notice().subject()), charset);
        mail.setSentDate(Date.from(message.notice().due()));
        mail.setHeader("Auto-Submitted", "auto-generated"); // prevents out-of-office replies
        mail.setText(config.payload().map(message::render).orElseGet(message.summary()::text), charset);
        mail.saveChanges();
        return mail;
    }

    /** The server's answers to refused addresses, each once. */
    private String refusals(MessagingException fault) {
        Set<String> answers = new LinkedHashSet<>();
        for (Exception next = fault.getNextException(); next != null; ) {
            answers.add(redactor.apply(String.valueOf(next.getMessage())));
            next = next instanceof MessagingException more ? more.getNextException() : null;
        }
        return answers.isEmpty() ? reason(fault) : String.join("; ", answers);
    }

    private String timeout() {
        return "the mail server took longer than " + limit.toMillis() / 1000.0 + "s"
                + (config.tls().mode() == Mode.IMPLICIT
                        ? ""
                        : "; if it expects TLS from the start, set mail-tls to implicit");
    }

    /** The reason, with the setting that helps if one does. */
    private String diagnosis(MessagingException fault) {
        List<Throwable> causes = Stream.<Throwable>iterate(fault, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        String deepest =
                redactor.apply(String.valueOf(causes.get(causes.size() - 1).getMessage()));
        if (causes.stream().anyMatch(CertPathBuilderException.class::isInstance)) {
            return "TLS failed: the mail server's certificate is not trusted; put it, or that of its authority, into mail-ca-file ("
                    + deepest + ")";
        } else if (causes.stream().anyMatch(CertificateException.class::isInstance)) {
            return "TLS failed: the mail server's certificate must be valid for mail-host " + config.host()
                    + ", and come from a known authority or one in mail-ca-file (" + deepest + ")";
        } else if (causes.stream().anyMatch(SSLException.class::isInstance)
                && config.tls().mode() == Mode.IMPLICIT) {
            return "TLS failed: " + deepest + "; if the mail server expects STARTTLS, set mail-tls to starttls";
        } else if (deepest.equals("Read timed out")) {
            return timeout();
        }
        return reason(fault);
    }

    /** Includes what the server said, but nothing that was sent to it. */
    private String reason(MessagingException fault) {
        Exception next = fault.getNextException();
        String first = String.valueOf(fault.getMessage()).strip();
        boolean more = next != null && next.getMessage() != null && !first.contains(next.getMessage());
        return redactor.apply(more ? first + ": " + next.getMessage() : first);
    }

    /** A mail that keeps its message id when it is sent again. */
    private static final class Keyed extends MimeMessage {
        private final String key;

        Keyed(Session session, String key) {
            super(session);
            this.key = key;
        }

        @Override
        protected void updateMessageID() throws MessagingException {
            setHeader("Message-ID", "<" + key.replaceAll("[^A-Za-z0-9._-]", "=") + "@dkron>");
        }
    }
}
