package io.dkron.server.notify;

import io.dkron.agent.pem.OutboundTls;
import io.dkron.core.config.Setting;
import io.dkron.core.config.Settings;
import io.dkron.core.execution.Notification.Channel;
import io.dkron.core.notification.ChatFormat;
import io.dkron.core.notification.Endpoint;
import io.dkron.core.notification.HttpHeader;
import io.dkron.core.notification.NoticeRoute;
import io.dkron.core.notification.NoticeSummary;
import io.dkron.core.notification.NoticeText;
import io.dkron.core.template.Template;
import java.net.URI;
import java.time.Duration;
import java.time.ZoneId;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;

/** The notification channels that are configured, and their senders. */
public final class Channels {
    /** How long one attempt to deliver may take. */
    public static final Duration LIMIT = Duration.ofSeconds(10);

    private static final String START_BODY = "{\"job\": {{json .JobName}}, \"node\": {{json .NodeName}}}";

    /** Many chat services show the field {@code text}. */
    private static final String END_BODY = "{\"job\": {{json .JobName}}, \"node\": {{json .NodeName}},"
            + " \"success\": {{.Success}}, \"text\": {{json .Summary}}}";

    private Channels() {}

    /** The channels whose required settings are all given. */
    public static Set<Channel> of(Settings settings) {
        Set<Channel> on = EnumSet.noneOf(Channel.class);
        if (has(settings, Setting.MAIL_HOST) && settings.integer(Setting.MAIL_PORT) > 0) {
            on.add(Channel.MAIL);
        }
        if (!settings.webhookEndpoint().isEmpty()) {
            on.add(Channel.WEBHOOK);
        }
        if (has(settings, Setting.PRE_WEBHOOK_ENDPOINT)) {
            on.add(Channel.PRE_WEBHOOK);
        }
        if (has(settings, Setting.CRONITOR_ENDPOINT)) {
            on.add(Channel.CRONITOR);
        }
        return on;
    }

    public static List<NoticeRoute> routes(Settings settings) {
        return settings.list(Setting.NOTIFY_ROUTES).stream()
                .map(NoticeRoute::parse)
                .toList();
    }

    /** The webhooks with a ready-made format. Of several routes to one URL the last decides, as for its sender. */
    public static Set<Endpoint> chats(Settings settings) {
        Map<Endpoint, Optional<ChatFormat>> formats = new HashMap<>();
        formats.put(Endpoint.of(Channel.WEBHOOK, ""), format(settings));
        routes(settings).stream()
                .filter(route -> !route.isMail())
                .forEach(route -> formats.put(
                        Endpoint.of(Channel.WEBHOOK, route.recipient()),
                        route.format().or(() -> format(settings))));
        formats.values().removeIf(Optional::isEmpty);
        return formats.keySet();
    }

    static NoticeSummary.Context context(Settings settings) {
        return new NoticeSummary.Context(settings.string(Setting.PUBLIC_URL), ZoneId.systemDefault());
    }

    private static Optional<ChatFormat> format(Settings settings) {
        return ChatFormat.named(settings.string(Setting.WEBHOOK_FORMAT));
    }

    private static String payload(Settings settings, Setting setting, String fallback) {
        return has(settings, setting) ? settings.string(setting) : fallback;
    }

    private static boolean has(Settings settings, Setting setting) {
        return !settings.string(setting).isEmpty();
    }

    /** A sender for each configured channel. */
    static Map<Channel, Sender> senders(
            Settings settings, Http http, OutboundTls tls, ScheduledExecutorService later, Duration limit) {
        Map<Channel, Sender> senders = new EnumMap<>(Channel.class);
        Set<Channel> on = of(settings);
        if (on.contains(Channel.MAIL)) {
            senders.put(Channel.MAIL, new Mail(mail(settings), tls, later, limit));
        }
        List<NoticeRoute> routed =
                routes(settings).stream().filter(route -> !route.isMail()).toList();
        Map<String, Sender> hooks = new HashMap<>();
        // Without webhook-headers, which may hold the key of another receiver.
        routed.forEach(route -> hooks.put(
                route.recipient(),
                new Webhook(
                        http,
                        URI.create(route.target()),
                        route.format().or(() -> format(settings)),
                        payload(settings, Setting.WEBHOOK_PAYLOAD, END_BODY),
                        List.of())));
        if (on.contains(Channel.WEBHOOK)) {
            hooks.put(
                    "",
                    new Webhook(
                            http,
                            URI.create(settings.webhookEndpoint()),
                            format(settings),
                            payload(settings, Setting.WEBHOOK_PAYLOAD, END_BODY),
                            headers(settings.webhookHeaders())));
        }
        if (!hooks.isEmpty()) {
            senders.put(
                    Channel.WEBHOOK,
                    message -> Optional.ofNullable(hooks.get(message.notice().recipient()))
                            .orElseThrow(() -> new NotDeliveredException(
                                    "this webhook is not set up on node " + message.reporter()))
                            .send(message));
        }
        if (on.contains(Channel.PRE_WEBHOOK)) {
            senders.put(
                    Channel.PRE_WEBHOOK,
                    new Webhook(
                            http,
                            URI.create(settings.string(Setting.PRE_WEBHOOK_ENDPOINT)),
                            Optional.empty(),
                            payload(settings, Setting.PRE_WEBHOOK_PAYLOAD, START_BODY),
                            headers(settings.list(Setting.PRE_WEBHOOK_HEADERS))));
        }
        if (on.contains(Channel.CRONITOR)) {
            senders.put(Channel.CRONITOR, new Cronitor(http, URI.create(settings.string(Setting.CRONITOR_ENDPOINT))));
        }
        return senders;
    }

    private static Mail.Config mail(Settings settings) {
        return new Mail.Config(
                settings.string(Setting.MAIL_HOST),
                settings.integer(Setting.MAIL_PORT),
                MailTls.of(
                        settings.string(Setting.MAIL_TLS),
                        settings.integer(Setting.MAIL_PORT),
                        settings.path(Setting.MAIL_CA_FILE)),
                settings.string(Setting.MAIL_USERNAME),
                settings.string(Setting.MAIL_PASSWORD),
                settings.string(Setting.MAIL_FROM),
                settings.string(Setting.MAIL_SUBJECT_PREFIX),
                Optional.of(Setting.MAIL_PAYLOAD)
                        .filter(payload -> has(settings, payload))
                        .map(payload -> template(settings, payload)));
    }

    private static Template template(Settings settings, Setting setting) {
        return Template.parse(settings.string(setting), NoticeText.sample()).orThrow();
    }

    private static List<HttpHeader> headers(List<String> lines) {
        return lines.stream().map(HttpHeader::parse).flatMap(Optional::stream).toList();
    }
}
