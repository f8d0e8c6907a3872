package io.dkron.server.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.GreenMailUtil;
import com.icegreen.greenmail.util.ServerSetup;
import io.dkron.agent.executor.http.EnvironmentProxies;
import io.dkron.agent.pem.Pem;
import io.dkron.agent.telemetry.Traces;
import io.dkron.core.config.Settings;
import io.dkron.core.engine.Effect;
import io.dkron.core.engine.Event;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.execution.Notification.Moment;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.Trigger;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobLink;
import io.dkron.core.job.JobName;
import io.dkron.core.json.Json;
import io.dkron.core.notification.DeliveryFailure;
import io.dkron.core.notification.Notice;
import io.dkron.core.notification.NoticeRoute;
import io.dkron.core.store.Batch;
import io.dkron.core.store.Layout;
import io.dkron.core.store.MemoryStore;
import io.dkron.core.store.TestCa;
import io.dkron.server.metrics.ServerMetrics;
import io.dkron.server.notify.ChannelTester.Result;
import jakarta.mail.internet.MimeMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class NotifierTest {
    private static final Instant START = Instant.parse("2026-03-01T10:00:00Z");
    private static final String OUTPUT = "said \"no\"\nand left é\n";

    private final MemoryStore store = new MemoryStore();
    private final Layout layout = Layout.json("dkron");
    private final BlockingQueue<Event.Notified> told = new LinkedBlockingQueue<>();
    private final ExecutorService workers = Executors.newCachedThreadPool();
    private final ScheduledExecutorService later = Executors.newScheduledThreadPool(1);
    private final ServerMetrics metrics = new ServerMetrics();
    private final List<Notifier> notifiers = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private Receiver receiver;
    private int keys;
    private volatile boolean noThreads;

    private final Map<JobName, JobDefinition> jobs = new ConcurrentHashMap<>();

    @BeforeEach
    void open() throws IOException {
        receiver = new Receiver();
    }

    @AfterEach
    void close() {
        notifiers.forEach(Notifier::stop);
        receiver.close();
        workers.shutdownNow();
        later.shutdownNow();
    }

    /** From Java 21 on, a pool does not call an overridden {@code start}, so the factory fails in its place. */
    private static Thread unstartable() {
        throw new OutOfMemoryError("unable to create native thread");
    }

    private Notifier notifier(Duration limit, String... settings) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            values.put("dkron." + settings[i], settings[i + 1]);
        }
        Notifier notifier = new Notifier(
                new Notifier.Parts(
                        Settings.from(name -> Optional.ofNullable(values.get(name)))
                                .orThrow(),
                        new EnvironmentProxies(environment),
                        "s1",
                        layout.executions(store),
                        name -> Optional.ofNullable(jobs.get(name)),
                        name -> List.of(),
                        task -> noThreads ? unstartable() : new Thread(task),
                        later,
                        metrics,
                        Traces.NONE,
                        event -> told.add((Event.Notified) event.apply(START))),
                limit);
        notifiers.add(notifier);
        return notifier;
    }

    private Notifier notifier(String... settings) {
        return notifier(Duration.ofSeconds(10), settings);
    }

    private Effect.Notify notice(Channel channel, Moment moment, String recipient) {
        ExecutionState state = moment == Moment.START ? ExecutionState.RUNNING : ExecutionState.FAILED;
        Execution execution = new Execution(
                new ExecutionId(7, "a1"),
                new JobName("nächtlich"),
                new RunKey("uid", "cause", "a1", 1),
                7,
                Trigger.MANUAL,
                Optional.empty(),
                Optional.empty(),
                state,
                START,
                Optional.of(START.plusSeconds(2)).filter(end -> state.ended()),
                "j1",
                false,
                OutputTail.whole(OUTPUT.getBytes(StandardCharsets.UTF_8)));
        Batch batch = new Batch();
        layout.executions(store).put(batch, execution);
        assertThat(store.commit(batch)).isNotNull();
        return new Effect.Notify(
                "k" + ++keys,
                new Notice(channel, moment, Notice.about(execution, List.of(execution)), recipient, 0, START, false));
    }

    /** Tells, and waits for what the engine hears: nothing, or why it was not delivered. */
    private String tell(Notifier notifier, Effect.Notify effect) throws InterruptedException {
        Event.Notified answer = outcome(notifier, effect);
        return answer.error().orElse(answer.remark());
    }

    private Event.Notified outcome(Notifier notifier, Effect.Notify effect) throws InterruptedException {
        notifier.tell(effect);
        Event.Notified answer = told.poll(20, TimeUnit.SECONDS);
        assertThat(answer).isNotNull();
        assertThat(answer.key()).isEqualTo(effect.key());
        return answer;
    }

    @Test
    void withoutAThreadAMessageIsRetriedAndTheCallerGoesOn() throws Exception {
        Notifier notifier = notifier("webhook-endpoint", "http://" + receiver.address(), "webhook-payload", "x");
        Effect.Notify message = notice(Channel.WEBHOOK, Moment.END, "");
        noThreads = true;
        assertThat(outcome(notifier, message).failure()).isEqualTo(DeliveryFailure.UNAVAILABLE);

        noThreads = false;

        assertThat(outcome(notifier, message).error()).isEmpty();
        assertThat(receiver.got).hasSize(1);
    }

    @Test
    void anAlertOfTheServerGoesToTheRoutesForAlertsAndIsRetried() {
        String address = "http://" + receiver.address();
        receiver.status = 503;
        notifier(
                        "webhook-payload",
                        "{{.Headline}}",
                        "notify-routes",
                        "status=alert -> " + address + "/alerts, owner=Billing -> " + address + "/billing")
                .alerter()
                .send(Moment.ALERT, "the backup failed");

        await().atMost(Duration.ofMinutes(1)).until(() -> receiver.got.size() >= 2);

        assertThat(receiver.got).allSatisfy(got -> {
            assertThat(got.uri()).isEqualTo("/alerts");
            assertThat(got.body()).isEqualTo("Alert: server s1: the backup failed");
            assertThat(got.header("Idempotency-Key"))
                    .isEqualTo(receiver.got.get(0).header("Idempotency-Key"));
        });
    }

    @Test
    void c146AWebhookGetsTheRenderedBodyItsHeadersAndAKeyThatStaysTheSame() throws Exception {
        Notifier notifier = notifier(
                "webhook-endpoint", "http://me:secret@" + receiver.address() + "/hook?x=1",
                "webhook-payload", "{{.JobName}} {{.Success}} {{.NodeName}} {{.Output}}",
                "webhook-headers", "X-Token: a:b,Host: example.org");
        assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, ""))).isEmpty();
        assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, ""))).isEmpty();
        Receiver.Got got = receiver.got.get(0);
        assertThat(got.method()).isEqualTo("POST");
        assertThat(got.uri()).isEqualTo("/hook?x=1");
        assertThat(got.body()).isEqualTo("nächtlich false a1 " + OUTPUT);
        assertThat(got.header("Content-Type")).contains("text/plain; charset=utf-8");
        assertThat(got.header("X-Token")).contains("a:b");
        assertThat(got.header("Host")).contains("example.org");
        assertThat(got.header("Authorization")).contains("Basic bWU6c2VjcmV0");
        assertThat(got.header("Idempotency-Key")).contains("n%C3%A4chtlich/7-a1-end");
        assertThat(receiver.got.get(1).header("Idempotency-Key")).isEqualTo(got.header("Idempotency-Key"));
        assertThat(metrics.text()).contains("dkron_notifications_total{channel=\"webhook\",outcome=\"delivered\"} 2\n");
    }

    @Test
    void webhooksWithoutAPayloadGetADefaultBody() throws Exception {
        String hook = "http://" + receiver.address();
        Notifier notifier = notifier("webhook-endpoint", hook, "pre-webhook-endpoint", hook);

        assertThat(tell(notifier, notice(Channel.PRE_WEBHOOK, Moment.START, "")))
                .isEmpty();
        assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, ""))).isEmpty();

        assertThat(Json.read(receiver.got.get(0).body())).isEqualTo(Map.of("job", "nächtlich", "node", "a1"));
        assertThat(Json.object(Json.read(receiver.got.get(1).body())))
                .containsAllEntriesOf(Map.of("job", "nächtlich", "node", "a1", "success", false))
                .hasEntrySatisfying("text", text -> assertThat(text).asString().contains("nächtlich"));
    }

    @Test
    void theEndpointAndEachRouteGetTheirReadyMadeFormat() throws Exception {
        String hook = "http://" + receiver.address();
        String own = "team=shop -> discord " + hook + "/own";
        String usual = "team=bank -> " + hook + "/usual";
        jobs.put(new JobName("nächtlich"), JobDefinition.named("nächtlich").build());
        Notifier notifier = notifier(
                "webhook-endpoint",
                hook + "/all",
                "webhook-format",
                "slack",
                "public-url",
                "https://cron.example.com",
                "notify-routes",
                own + "," + usual);
        for (String recipient : List.of(
                "", NoticeRoute.parse(own).recipient(), NoticeRoute.parse(usual).recipient())) {
            assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, recipient)))
                    .isEmpty();
        }

        assertThat(receiver.got).extracting(Receiver.Got::uri).containsExactly("/all", "/own", "/usual");
        assertThat(receiver.got)
                .extracting(got -> got.body().contains("\"embeds\""))
                .containsExactly(false, true, false);
        assertThat(receiver.got).allSatisfy(got -> {
            assertThat(got.header("Content-Type")).contains("application/json");
            assertThat(got.body()).contains("https://cron.example.com/ui/jobs/n%C3%A4chtlich/runs/7-a1");
        });
    }

    @Test
    void f67ABodyOfJsonStaysJsonAndSaysSo() throws Exception {
        Notifier notifier = notifier(
                "webhook-url",
                "http://" + receiver.address() + "/",
                "webhook-payload",
                "{\"text\": \"{{.Output}}\", \"report\": {{json .Report}}, \"ok\": {{.Success}}}");
        assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, ""))).isEmpty();
        Receiver.Got got = receiver.got.get(0);
        assertThat(got.header("Content-Type")).contains("application/json");
        Map<String, Object> body = Json.readObject(got.body().getBytes(StandardCharsets.UTF_8));
        assertThat(body).containsEntry("text", OUTPUT).containsEntry("ok", false);
        assertThat(body.get("report").toString()).startsWith("Executed: nächtlich\nReporting node: s1\n");
    }

    @Test
    void aTemplateGetsTheDescriptionAndLinksWhileTheJobExists() throws Exception {
        JobDefinition job = JobDefinition.named("nächtlich")
                .set(JobFields.DESCRIPTION, "Ask \"Anna\"\n{{.Output}}")
                .set(
                        JobFields.LINKS,
                        List.of(new JobLink("Runbook", "https://wiki.example/a"), new JobLink("Logs", "http://logs")))
                .build();
        jobs.put(job.name(), job);
        Notifier notifier = notifier(
                "webhook-url",
                "http://" + receiver.address() + "/",
                "webhook-payload",
                "{\"about\": \"{{.Description}}\", \"links\": \"{{.Links}}\"}");
        assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, ""))).isEmpty();
        jobs.clear();
        assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, ""))).isEmpty();
        assertThat(receiver.got)
                .extracting(got -> Json.read(got.body()))
                .containsExactly(
                        Map.of(
                                "about",
                                "Ask \"Anna\"\n{{.Output}}",
                                "links",
                                "Runbook: https://wiki.example/a\nLogs: http://logs"),
                        Map.of("about", "", "links", ""));
    }

    @Test
    void aPreWebhookIsToldOfTheStartWithoutAnEnd() throws Exception {
        Notifier notifier = notifier(
                "pre-webhook-endpoint", "http://" + receiver.address() + "/pre",
                "pre-webhook-payload", "{{.JobName}} {{.StartTime.Unix}} {{.FinishedAt}}{{.Output}}",
                "pre-webhook-headers", "Content-Type: application/x-mine");
        assertThat(tell(notifier, notice(Channel.PRE_WEBHOOK, Moment.START, "")))
                .isEmpty();
        assertThat(receiver.got.get(0).body()).isEqualTo("nächtlich 1772359200 0001-01-01 00:00:00 +0000 UTC");
        assertThat(receiver.got.get(0).header("Content-Type")).contains("application/x-mine");
    }

    @Test
    void cronitorIsToldOfStartAndEnd() throws Exception {
        Notifier notifier = notifier("cronitor-endpoint", "http://" + receiver.address() + "/p/key/");
        assertThat(tell(notifier, notice(Channel.CRONITOR, Moment.START, ""))).isEmpty();
        assertThat(tell(notifier, notice(Channel.CRONITOR, Moment.END, ""))).isEmpty();
        assertThat(receiver.got.stream().map(g -> g.method() + " " + g.uri()))
                .containsExactly(
                        "GET /p/key/n%C3%A4chtlich?host=a1&message=Job+run+by+Dkron&series=7-a1&state=run",
                        "GET /p/key/n%C3%A4chtlich?host=a1&message=Job+complete+by+Dkron&series=7-a1&state=fail");
    }

    @Test
    void whatGoesOutTakesTheProxyOfTheNode() throws Exception {
        environment.put("HTTP_PROXY", "http://me:secret@" + receiver.address());
        Notifier notifier = notifier(
                "webhook-endpoint",
                "http://hooks.invalid/x",
                "webhook-payload",
                "{}",
                "cronitor-endpoint",
                "http://cronitor.invalid/p/key");
        assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, ""))).isEmpty();
        assertThat(tell(notifier, notice(Channel.CRONITOR, Moment.START, ""))).isEmpty();
        assertThat(receiver.got)
                .extracting(Receiver.Got::uri)
                .satisfiesExactly(
                        hook -> assertThat(hook).isEqualTo("http://hooks.invalid/x"),
                        beat -> assertThat(beat).startsWith("http://cronitor.invalid/p/key/"));
        assertThat(receiver.got.get(0).header("Proxy-Authorization")).contains("Basic bWU6c2VjcmV0");

        environment.put("HTTP_PROXY", "socks5://proxy.invalid");
        assertThat(tell(
                        notifier("webhook-endpoint", "http://hooks.invalid/x", "webhook-payload", "{}"),
                        notice(Channel.WEBHOOK, Moment.END, "")))
                .contains("only proxies of http://");
    }

    @Test
    void whyAWebhookFailedIsSaidWithoutSecrets() throws Exception {
        String closed;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closed = "127.0.0.1:" + socket.getLocalPort();
        }
        String[] payload = {"webhook-payload", "{{.JobName}}", "webhook-headers", "X-Token: hidden"};
        receiver.status = 503;
        assertThat(tell(
                        notifier(with(payload, "http://me:hidden@" + receiver.address() + "/hidden")),
                        notice(Channel.WEBHOOK, Moment.END, "")))
                .isEqualTo("HTTP 503");
        receiver.status = 302;
        assertThat(tell(
                        notifier(with(payload, "http://" + receiver.address() + "/hidden")),
                        notice(Channel.WEBHOOK, Moment.END, "")))
                .isEqualTo("HTTP 302");
        assertThat(tell(
                        notifier(with(payload, "http://me:hidden@" + closed + "/hidden")),
                        notice(Channel.WEBHOOK, Moment.END, "")))
                .isEqualTo("connection to " + closed + " refused");
        try (ServerSocket plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            workers.execute(() -> answerWithoutTls(plain));
            String place = "127.0.0.1:" + plain.getLocalPort();
            assertThat(tell(
                            notifier(with(payload, "https://" + place + "/hidden")),
                            notice(Channel.WEBHOOK, Moment.END, "")))
                    // The JDK reports the answer or the end of the connection, whichever its threads see first.
                    .containsPattern("^(TLS with|connection to) " + place + " (failed|broke): ")
                    .doesNotContain("hidden");
        }
        assertThat(tell(notifier(), notice(Channel.WEBHOOK, Moment.END, "")))
                .isEqualTo("channel webhook is not set up on node s1");
        assertThat(metrics.text()).contains("dkron_notifications_total{channel=\"webhook\",outcome=\"retried\"} 5\n");
    }

    private static void answerWithoutTls(ServerSocket server) {
        try (Socket client = server.accept()) {
            client.getOutputStream().write("HTTP/1.1 400 no TLS here\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            client.getOutputStream().flush();
            while (client.getInputStream().read() >= 0) {
                // until the other side has understood
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String[] with(String[] settings, String endpoint) {
        List<String> all = new ArrayList<>(List.of(settings));
        all.addAll(List.of("webhook-endpoint", endpoint));
        return all.toArray(String[]::new);
    }

    @Test
    void f65AReceiverThatHangsIsGivenUpInTimeAndHoldsUpNoOtherChannel() throws Exception {
        receiver.hangs = true;
        try (Receiver other = new Receiver()) {
            Notifier notifier = notifier(
                    Duration.ofMillis(700),
                    "webhook-endpoint",
                    "http://" + receiver.address() + "/",
                    "webhook-payload",
                    "x",
                    "cronitor-endpoint",
                    "http://" + other.address() + "/");
            for (int i = 0; i < 9; i++) {
                notifier.tell(notice(Channel.WEBHOOK, Moment.END, ""));
            }
            await().atMost(10, TimeUnit.SECONDS).until(() -> receiver.present.get() >= 4);
            Effect.Notify cronitor = notice(Channel.CRONITOR, Moment.END, "");
            notifier.tell(cronitor);
            await().atMost(10, TimeUnit.SECONDS).until(() -> other.got.size() == 1);
            for (int i = 0; i < 10; i++) {
                Event.Notified answer = told.poll(20, TimeUnit.SECONDS);
                assertThat(answer).isNotNull();
                assertThat(answer.error().orElse(""))
                        .isEqualTo(answer.key().equals(cronitor.key()) ? "" : "no answer within 0.7s");
                assertThat(answer.failure().equals(DeliveryFailure.UNAVAILABLE))
                        .isEqualTo(answer.error().isPresent());
            }
        }
    }

    @Test
    void whatIsBeingToldIsNotToldBesideThat() throws Exception {
        receiver.hangs = true;
        Notifier notifier = notifier("webhook-endpoint", "http://" + receiver.address() + "/", "webhook-payload", "x");
        Effect.Notify effect = notice(Channel.WEBHOOK, Moment.END, "");
        notifier.tell(effect);
        await().atMost(10, TimeUnit.SECONDS).until(() -> receiver.got.size() == 1);
        notifier.tell(effect);
        receiver.hangs = false;
        receiver.close();
        assertThat(told.poll(20, TimeUnit.SECONDS)).isNotNull();
        assertThat(told).isEmpty();
        assertThat(receiver.got).hasSize(1);
    }

    private static GreenMail mailServer(String host) {
        ServerSetup setup = new ServerSetup(0, host, ServerSetup.PROTOCOL_SMTP).startTlsEnabled(false);
        GreenMail mail = new GreenMail(setup);
        mail.start();
        return mail;
    }

    private Notifier mailing(GreenMail mail, String host, String... more) {
        List<String> all = new ArrayList<>(List.of(more));
        all.addAll(List.of(
                "mail-host", host, "mail-port", Integer.toString(mail.getSmtp().getPort())));
        return notifier(all.toArray(String[]::new));
    }

    @Test
    void c145AMailGoesToEveryAddressWithSubjectAndOutput() throws Exception {
        GreenMail mail = mailServer("127.0.0.1");
        try {
            Notifier notifier = mailing(mail, "127.0.0.1", "mail-from", "Dkron <dkron@example.org>");
            assertThat(tell(notifier, notice(Channel.MAIL, Moment.END, "a@example.org, B <b@example.org>")))
                    .isEmpty();
            MimeMessage[] got = mail.getReceivedMessages();
            assertThat(got).hasSize(2);
            assertThat(got[0].getSubject()).isEqualTo("[Dkron]Failed nächtlich execution report");
            assertThat(got[0].getFrom()[0].toString()).isEqualTo("Dkron <dkron@example.org>");
            assertThat(got[0].getContent().toString().replace("\r\n", "\n").stripTrailing())
                    .startsWith("Failed: nächtlich\n\nJob:      nächtlich\nNode:     a1\n")
                    .endsWith("Last lines of the output:\n" + OUTPUT.indent(4).stripTrailing());
            assertThat(got[0].getContentType()).containsIgnoringCase("text/plain; charset=utf-8");
            assertThat(got[0].getMessageID()).isEqualTo("<n=C3=A4chtlich=7-a1-end@dkron>");
        } finally {
            mail.stop();
        }
    }

    @Test
    void aMailHasTheWantedPrefixAndBodyAndSignsInHere() throws Exception {
        GreenMail mail = mailServer("127.0.0.1");
        try {
            mail.setUser("me@example.org", "me", "pass");
            Notifier notifier = mailing(
                    mail,
                    "127.0.0.1",
                    "mail-username",
                    "me",
                    "mail-password",
                    "pass",
                    "mail-subject-prefix",
                    "[Night] ",
                    "mail-payload",
                    "Job {{.JobName}} on {{.NodeName}}");
            assertThat(tell(notifier, notice(Channel.MAIL, Moment.END, "me@example.org")))
                    .isEmpty();
            MimeMessage got = mail.getReceivedMessages()[0];
            assertThat(got.getSubject()).isEqualTo("[Night] Failed nächtlich execution report");
            assertThat(GreenMailUtil.getBody(got)).contains("Job n").contains("on a1");
        } finally {
            mail.stop();
        }
    }

    @Test
    void noPasswordGoesOverAnOpenConnectionToAnotherMachine() throws Exception {
        GreenMail mail = mailServer("127.0.0.2"); // the name is what counts, as in Dkron
        try {
            Notifier notifier = mailing(mail, "127.0.0.2", "mail-username", "me", "mail-password", "hidden");
            assertThat(tell(notifier, notice(Channel.MAIL, Moment.END, "me@example.org")))
                    .contains("STARTTLS")
                    .doesNotContain("hidden");
            assertThat(mail.getReceivedMessages()).isEmpty();
        } finally {
            mail.stop();
        }
    }

    @Test
    void whereTlsIsOfferedAMailAndItsPasswordGoThroughIt(@TempDir Path folder) throws Exception {
        TestCa ca = new TestCa(folder, "mail");
        try (ScriptedMailServer mail = mailServer(ca);
                Trusting trusted = new Trusting(ca)) {
            for (String host : List.of("127.0.0.1", "localhost")) {
                assertThat(tell(mailing(mail, host), notice(Channel.MAIL, Moment.END, "me@example.org")))
                        .as(host + ", " + trusted)
                        .isEmpty();
            }
            assertThat(mail.open).hasSize(4).allMatch(line -> line.startsWith("EHLO") || line.equals("STARTTLS"));
            assertThat(mail.secured)
                    .contains("MAIL FROM:<dkron@localhost>", "RCPT TO:<me@example.org>", "    and left =C3=A9")
                    .filteredOn(line -> line.startsWith("AUTH PLAIN"))
                    .hasSize(2);
        }
    }

    @Test
    void aMailServerWithACertificateThatIsNotTrustedGetsNeitherMailNorPassword(@TempDir Path folder) throws Exception {
        TestCa ca = new TestCa(folder, "mail");
        try (ScriptedMailServer mail = mailServer(ca)) {
            assertThat(tell(mailing(mail, "127.0.0.1"), notice(Channel.MAIL, Moment.END, "me@example.org")))
                    .contains("TLS")
                    .contains("unable to find valid certification path")
                    .doesNotContain("hidden");
            try (Trusting trusted = new Trusting(ca)) { // the certificate is for another address
                assertThat(tell(mailing(mail, "127.0.0.2"), notice(Channel.MAIL, Moment.END, "me@example.org")))
                        .as("%s", trusted)
                        .contains("127.0.0.2")
                        .doesNotContain("hidden");
            }
            assertThat(mail.secured).isEmpty();
            assertThat(mail.open).hasSize(4).allMatch(line -> line.startsWith("EHLO") || line.equals("STARTTLS"));
        }
    }

    private static ScriptedMailServer mailServer(TestCa ca) throws IOException, GeneralSecurityException {
        TestCa.Issued server = ca.issue("server");
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {Pem.identity(server.certificate(), server.key())}, null, null);
        return new ScriptedMailServer(Optional.of(context));
    }

    private Notifier mailing(ScriptedMailServer mail, String host, String... more) {
        List<String> all = new ArrayList<>(List.of(more));
        all.addAll(List.of(
                "mail-host",
                host,
                "mail-port",
                Integer.toString(mail.port()),
                "mail-username",
                "me",
                "mail-password",
                "hidden"));
        return notifier(all.toArray(String[]::new));
    }

    private String mail(Notifier notifier) throws InterruptedException {
        return tell(notifier, notice(Channel.MAIL, Moment.END, "me@example.org"));
    }

    @Test
    void aServerThatOffersOnlyAuthLoginGetsTheMailAndItsRefusalShowsNoPassword(@TempDir Path folder) throws Exception {
        TestCa ca = new TestCa(folder, "mail");
        try (ScriptedMailServer mail = mailServer(ca)) {
            mail.mechanism = "LOGIN XOAUTH2";
            Notifier notifier =
                    mailing(mail, "127.0.0.1", "mail-ca-file", ca.certificate().toString());
            assertThat(mail(notifier)).isEmpty();
            assertThat(mail.secured)
                    .containsSequence("AUTH LOGIN", "bWU=", "aGlkZGVu")
                    .contains(".");

            mail.refusals.put("AUTH", "535 5.7.3 hidden (aGlkZGVu) is wrong");
            assertThat(mail(notifier)).isEqualTo("535 5.7.3 *** (***) is wrong");
        }
    }

    @Test
    void implicitTlsChecksTheCertificateAndItsName(@TempDir Path folder) throws Exception {
        TestCa ca = new TestCa(folder, "mail");
        String[] trusting = {
            "mail-tls", "implicit", "mail-ca-file", ca.certificate().toString()
        };
        try (ScriptedMailServer mail = mailServer(ca)) {
            mail.implicit = true;
            assertThat(mail(mailing(mail, "127.0.0.1", "mail-tls", "implicit")))
                    .contains("certificate is not trusted", "mail-ca-file");
            assertThat(mail(mailing(mail, "127.0.0.2", trusting))).contains("must be valid for mail-host 127.0.0.2");
            assertThat(mail.secured).isEmpty();

            assertThat(mail(mailing(mail, "127.0.0.1", trusting))).isEmpty();
            assertThat(mail(mailing(mail, "localhost", trusting))).isEmpty();
            assertThat(mail.secured).contains("RCPT TO:<me@example.org>", ".");
            assertThat(mail.open).isEmpty();

            mail.implicit = false;
            assertThat(mail(mailing(mail, "127.0.0.1", trusting))).contains("set mail-tls to starttls");
        }
    }

    @Test
    void mailTrustsTheOutboundCaUnlessItHasItsOwn(@TempDir Path folder) throws Exception {
        TestCa ca = new TestCa(folder, "company");
        String file = ca.certificate().toString();
        String other = new TestCa(folder, "other").certificate().toString();
        try (ScriptedMailServer mail = mailServer(ca)) {
            assertThat(mail(mailing(mail, "127.0.0.1", "outbound-ca-file", file, "mail-ca-file", other)))
                    .contains("certificate is not trusted");
            assertThat(mail.secured).isEmpty();
            assertThat(mail(mailing(mail, "127.0.0.1", "outbound-ca-file", file)))
                    .isEmpty();
            assertThat(mail.secured).contains(".");
        }
    }

    @Test
    void aWebhookTrustsTheOutboundCaAndChecksTheName(@TempDir Path folder) throws Exception {
        TestCa ca = new TestCa(folder, "company");
        try (Receiver chat = Receiver.secured(ca.issue("chat"));
                Receiver misnamed = Receiver.secured(ca.issue("wiki", "/CN=wiki", "DNS:wiki.example", 2))) {
            assertThat(post(chat, new TestCa(folder, "other"))).contains("not trusted", "outbound-ca-file");
            assertThat(post(misnamed, ca)).startsWith("TLS with").doesNotContain("outbound-ca-file");
            assertThat(post(chat, ca)).isEmpty();
            assertThat(chat.got).hasSize(1);
            assertThat(misnamed.got).isEmpty();
        }
    }

    private String post(Receiver to, TestCa trusted) throws InterruptedException {
        Notifier notifier = notifier(
                "webhook-endpoint",
                "https://" + to.address(),
                "webhook-format",
                "slack",
                "outbound-ca-file",
                trusted.certificate().toString());
        return tell(notifier, notice(Channel.WEBHOOK, Moment.END, ""));
    }

    @Test
    void port465MeansImplicitTls() {
        assertThat(MailTls.of("auto", 465, Optional.empty()).mode()).isEqualTo(MailTls.Mode.IMPLICIT);
        assertThat(MailTls.of("auto", 587, Optional.empty()).mode()).isEqualTo(MailTls.Mode.AUTO);
        assertThat(MailTls.of("starttls", 465, Optional.empty()).mode()).isEqualTo(MailTls.Mode.STARTTLS);
    }

    @Test
    void tlsCanBeRequiredOrTurnedOffButNotForAPassword(@TempDir Path folder) throws Exception {
        try (ScriptedMailServer plain = new ScriptedMailServer(Optional.empty());
                ScriptedMailServer relay = mailServer(new TestCa(folder, "mail"))) {
            assertThat(mail(mailing(plain, "127.0.0.1", "mail-tls", "starttls")))
                    .contains("STARTTLS is required");
            assertThat(plain.open).allMatch(line -> line.startsWith("EHLO"));

            assertThat(mail(mailing(relay, "127.0.0.2", "mail-tls", "none"))).contains("only through TLS");
            assertThat(relay.open).isEmpty();
            assertThat(mail(notifier(
                            "mail-host", "127.0.0.2", "mail-port", Integer.toString(relay.port()), "mail-tls", "none")))
                    .isEmpty();
            assertThat(relay.open).contains(".").doesNotContain("STARTTLS");
        }
    }

    @Test
    void namesAndDomainsAreEncodedForTheHeaders() throws Exception {
        try (ScriptedMailServer mail = new ScriptedMailServer(Optional.empty())) {
            Notifier notifier = mailing(mail, "127.0.0.1", "mail-from", "Büro <dkron@example.org>");
            assertThat(tell(
                            notifier,
                            notice(Channel.MAIL, Moment.END, "\"Müller, Jörg\" <j@büro.example>; 李 <li@example.org>")))
                    .isEmpty();
            assertThat(mail.open)
                    .contains("From: =?UTF-8?Q?B=C3=BCro?= <dkron@example.org>", "RCPT TO:<j@xn--bro-hoa.example>");
            assertThat(String.join("", mail.open))
                    .matches("\\p{ASCII}*")
                    .contains("=?UTF-8?Q?M=C3=BCller=2C_J=C3=B6rg?=", "=?UTF-8?B?5p2O?=");
        }
    }

    @Test
    void aRefusedWebhookShowsTheReceiversReasonWithoutSecrets() throws Exception {
        Notifier notifier = notifier(
                "webhook-endpoint", "http://me:pw1@" + receiver.address() + "/hooks/T0KEN?key=k3y%2Bk3y",
                "webhook-payload", "{\"routing_key\": \"0123456789abcdef0123\"}",
                "webhook-headers", "X-Auth: Bearer s3cret");
        receiver.status = 400;
        receiver.response = "{\"content\":\n \"more than 2000 characters\"}".getBytes(StandardCharsets.UTF_8);
        assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, "")))
                .isEqualTo("HTTP 400: {\"content\": \"more than 2000 characters\"}");

        receiver.response = ("<!DOCTYPE html><style>p {}</style><p>Cannot POST /hooks/T0KEN</p> T0KEN k3y%2Bk3y k3y+k3y"
                        + " s3cret pw1 bWU6cHcx 0123456789abcdef0123")
                .getBytes(StandardCharsets.UTF_8);
        assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, "")))
                .isEqualTo("HTTP 400: Cannot POST *** *** *** *** *** *** *** ***");

        receiver.response = "too long ".repeat(100_000).getBytes(StandardCharsets.UTF_8);
        assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, "")))
                .startsWith("HTTP 400: too long")
                .hasSize(300);
    }

    @Test
    void aRefusalIsDecompressedAndReadInItsCharset() throws Exception {
        Notifier notifier = notifier("cronitor-endpoint", "http://" + receiver.address() + "/p/key");
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write("ungültig".getBytes(StandardCharsets.ISO_8859_1));
        }
        receiver.status = 403;
        receiver.response = packed.toByteArray();
        receiver.headers.putAll(Map.of("Content-Encoding", "gzip", "Content-Type", "text/plain; charset=ISO-8859-1"));
        assertThat(tell(notifier, notice(Channel.CRONITOR, Moment.END, ""))).isEqualTo("HTTP 403: ungültig");

        receiver.status = 200;
        receiver.response = new byte[] {1, 2, 3};
        assertThat(tell(notifier, notice(Channel.CRONITOR, Moment.END, ""))).isEmpty();
    }

    @Test
    void aHostNameMayHaveAnUnderscore() throws Exception {
        environment.put("HTTP_PROXY", "http://" + receiver.address()); // spares the test a name server
        Notifier notifier = notifier(
                "webhook-endpoint", "http://me:secret@chat_1.invalid:8065/x",
                "webhook-payload", "{}",
                "cronitor-endpoint", "http://my_monitor.invalid/p",
                "heartbeat-url", "http://my_monitor.invalid/beat");
        assertThat(tell(notifier, notice(Channel.WEBHOOK, Moment.END, ""))).isEmpty();
        assertThat(tell(notifier, notice(Channel.CRONITOR, Moment.END, ""))).isEmpty();
        assertThat(receiver.got.get(0).uri()).isEqualTo("http://chat_1.invalid:8065/x");
        assertThat(receiver.got.get(0).header("Authorization")).contains("Basic bWU6c2VjcmV0");
        assertThat(receiver.got.get(1).uri()).startsWith("http://my_monitor.invalid/p/");
    }

    @Test
    void aTestGoesOnceToEachReceiverAndReportsItsResponse() throws Exception {
        try (ScriptedMailServer mail = new ScriptedMailServer(Optional.empty());
                Receiver refusing = new Receiver()) {
            refusing.status = 404;
            refusing.response = "no_team".getBytes(StandardCharsets.UTF_8);
            String routed = "http://" + refusing.address() + "/hidden";
            ChannelTester tester = mailing(
                            mail,
                            "127.0.0.1",
                            "webhook-endpoint",
                            "http://" + receiver.address() + "/end",
                            "webhook-payload",
                            "{{.Report}}",
                            "pre-webhook-endpoint",
                            "http://" + receiver.address() + "/start",
                            "pre-webhook-payload",
                            "{{.JobName}}",
                            "cronitor-endpoint",
                            "http://" + receiver.address() + "/p",
                            "notify-routes",
                            "owner=a -> a@example.org,owner=b -> " + routed + ",owner=c -> " + routed)
                    .tester();
            assertThat(tester.test(EnumSet.allOf(Channel.class), Optional.empty(), START)
                            .toCompletableFuture()
                            .get())
                    .containsExactly(
                            new Result(Channel.MAIL, "a@example.org", true, "250 taken"),
                            new Result(Channel.WEBHOOK, "webhook-endpoint", true, "HTTP 204"),
                            new Result(Channel.WEBHOOK, "route 2", false, "HTTP 404: no_team"),
                            new Result(Channel.PRE_WEBHOOK, "pre-webhook-endpoint", true, "HTTP 204"),
                            new Result(Channel.CRONITOR, "cronitor-endpoint", true, "HTTP 204"));
            assertThat(receiver.got)
                    .extracting(Receiver.Got::body)
                    .containsExactlyInAnyOrder("Test message from Dkron server s1", "dkron-notify-test", "");

            assertThat(tester.test(EnumSet.of(Channel.MAIL), Optional.of("b@example.org"), START)
                            .toCompletableFuture()
                            .get())
                    .containsExactly(new Result(Channel.MAIL, "b@example.org", true, "250 taken"));
            assertThat(mail.open).contains("RCPT TO:<a@example.org>", "RCPT TO:<b@example.org>");
            assertThat(told).isEmpty();
        }
    }

    /** As long as it is open this JVM believes an authority, as one does that was given a trust store. */
    private static final class Trusting implements AutoCloseable {
        private final SSLContext before = SSLContext.getDefault();
        private final TestCa ca;

        Trusting(TestCa ca) throws IOException, GeneralSecurityException {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {Pem.trust(ca.certificate())}, null);
            SSLContext.setDefault(context);
            this.ca = ca;
        }

        @Override
        public String toString() {
            return "trusting " + ca.certificate();
        }

        @Override
        public void close() {
            SSLContext.setDefault(before);
        }
    }

    @Test
    void anAddressThatIsRefusedKeepsTheMailFromNoOther() throws Exception {
        String all = "a@example.org, no address, gone@example.org, later@example.org, B <b@example.org>";
        try (ScriptedMailServer mail = new ScriptedMailServer(Optional.empty())) {
            mail.refusals.put("gone@", "550 no such user");
            mail.refusals.put("later@", "450 try again later");
            Notifier notifier = notifier("mail-host", "127.0.0.1", "mail-port", Integer.toString(mail.port()));
            Effect.Notify effect = notice(Channel.MAIL, Moment.END, all);
            assertThat(tell(notifier, effect)).contains("450 try again later");
            assertThat(mail.open).contains("RCPT TO:<a@example.org>", "RCPT TO:<b@example.org>", ".");

            mail.open.clear();
            mail.refusals.remove("later@");
            assertThat(tell(notifier, effect)).contains("not to every address").contains("550 no such user");
            assertThat(mail.open)
                    .contains("RCPT TO:<later@example.org>", ".")
                    .doesNotContain("RCPT TO:<a@example.org>", "RCPT TO:<b@example.org>");
        }
    }

    @Test
    void whyAMailFailedIsSaid() throws Exception {
        GreenMail mail = mailServer("127.0.0.1");
        Notifier notifier = mailing(mail, "127.0.0.1");
        try {
            assertThat(tell(notifier, notice(Channel.MAIL, Moment.END, "not an address")))
                    .startsWith("not a mail address: not an address");
        } finally {
            mail.stop();
        }
        assertThat(tell(notifier, notice(Channel.MAIL, Moment.END, "me@example.org")))
                .contains("connect to host, port: 127.0.0.1");
    }

    @Test
    void f65AMailServerThatIsSilentIsGivenUpInTime() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"))) {
            Notifier notifier = notifier(
                    Duration.ofMillis(700),
                    "mail-host",
                    "127.0.0.1",
                    "mail-port",
                    Integer.toString(silent.getLocalPort()));
            assertThat(tell(notifier, notice(Channel.MAIL, Moment.END, "me@example.org")))
                    .isNotEmpty();
        }
    }

    @Test
    void afterRetryAfterNothingMoreIsSentToThatReceiver() throws Exception {
        receiver.status = 429;
        receiver.headers.put("Retry-After", "3000");
        Notifier notifier = notifier("webhook-endpoint", "http://" + receiver.address(), "webhook-payload", "x");

        assertThat(outcome(notifier, notice(Channel.WEBHOOK, Moment.END, "")).failure())
                .isEqualTo(new DeliveryFailure(DeliveryFailure.Kind.THROTTLED, Duration.ofSeconds(3000)));
        assertThat(outcome(notifier, notice(Channel.WEBHOOK, Moment.END, ""))
                        .failure()
                        .kind())
                .isEqualTo(DeliveryFailure.Kind.THROTTLED);
        assertThat(receiver.got).hasSize(1);
    }

    @Test
    void aRouteGetsItsBacklogWhileAnotherWebhookHangs() throws Exception {
        receiver.hangs = true;
        try (Receiver chat = new Receiver()) {
            String route = "status=failed -> slack http://" + chat.address();
            Notifier notifier = notifier(
                    Duration.ofHours(1),
                    "webhook-endpoint",
                    "http://" + receiver.address(),
                    "webhook-payload",
                    "x",
                    "notify-routes",
                    route);
            for (int i = 0; i < 16; i++) {
                notifier.tell(notice(Channel.WEBHOOK, Moment.END, ""));
            }
            Notice first = notice(
                            Channel.WEBHOOK,
                            Moment.END,
                            NoticeRoute.parse(route).recipient())
                    .notice();
            Notice second = first.with(first.subject().saying("Failed: other"));

            Event.Notified answer =
                    outcome(notifier, new Effect.Notify("a", first, new TreeMap<>(Map.of("b", second))));

            assertThat(answer.error()).isEmpty();
            assertThat(answer.backlog()).containsExactly("b");
            assertThat(chat.got.get(0).body()).contains("Failed: nächtlich", "Failed: other");
            assertThat(chat.got.get(0).header("Idempotency-Key")).contains("n%C3%A4chtlich/7-a1-end-and-1");
        }
    }

    @Test
    void onlyATemporaryRefusalOfAMailIsAnOutage() throws Exception {
        try (ScriptedMailServer mail = new ScriptedMailServer(Optional.empty())) {
            mail.refusals.put("gone@", "550 no such user");
            mail.refusals.put("later@", "450 try again later");
            Notifier notifier = notifier("mail-host", "127.0.0.1", "mail-port", Integer.toString(mail.port()));

            assertThat(outcome(notifier, notice(Channel.MAIL, Moment.END, "gone@example.org"))
                            .failure())
                    .isEqualTo(DeliveryFailure.REFUSED);
            assertThat(outcome(notifier, notice(Channel.MAIL, Moment.END, "later@example.org"))
                            .failure())
                    .isEqualTo(DeliveryFailure.UNAVAILABLE);
        }
    }
}
