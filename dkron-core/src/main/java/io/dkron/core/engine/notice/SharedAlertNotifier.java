package io.dkron.core.engine.notice;

import io.dkron.core.execution.Notification;
import io.dkron.core.job.Alert;
import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Notifies of alerts that many jobs can have for the same cause. A receiver gets one message when the first of its jobs has a
 * cause, and one when the last of them no longer has it. Nothing is stored: a new leader {@linkplain #adopt adopts} the open alerts.
 */
public final class SharedAlertNotifier {
    private record Topic(Receiver receiver, String cause) {}

    private final NotificationPolicy notifications;
    private final Map<JobName, List<Topic>> byJob = new HashMap<>();
    private final Map<Topic, Integer> openAlerts = new HashMap<>();

    public SharedAlertNotifier(NotificationPolicy notifications) {
        this.notifications = notifications;
    }

    /** Sends the opening message in the present step. */
    public void opened(JobDefinition job, Alert alert, Set<String> causes, Instant now) {
        forget(job.name());
        notifications.alert(job, alert, withoutAlert(topics(job, causes)), now);
        adopt(job, causes);
    }

    /** The job was edited while its alert is open. Sends the opening message to the receivers that know nothing of its causes. */
    public void edited(JobDefinition job, Alert alert, Set<String> causes, Instant now) {
        List<Receiver> added = withoutAlert(topics(job, causes));
        if (!added.isEmpty()) {
            notifications.alert(job, alert, added, now);
        }
        adopt(job, causes);
    }

    /** Sends the closing message in the present step. */
    public void closed(JobDefinition job, Alert alert, Instant now) {
        List<Topic> topics = byJob.getOrDefault(job.name(), List.of());
        forget(job.name());
        notifications.alert(job, alert, withoutAlert(topics), now);
    }

    /** The job's open alert has these causes from now on. Sends nothing. */
    public void adopt(JobDefinition job, Set<String> causes) {
        forget(job.name());
        List<Topic> topics = topics(job, causes);
        byJob.put(job.name(), topics);
        topics.forEach(topic -> openAlerts.merge(topic, 1, Integer::sum));
    }

    public void forget(JobName job) {
        byJob.getOrDefault(job, List.of())
                .forEach(topic -> openAlerts.computeIfPresent(topic, (same, count) -> count == 1 ? null : count - 1));
        byJob.remove(job);
    }

    private List<Receiver> withoutAlert(List<Topic> topics) {
        return topics.stream()
                .filter(topic -> !openAlerts.containsKey(topic))
                .map(Topic::receiver)
                .distinct()
                .toList();
    }

    private List<Topic> topics(JobDefinition job, Set<String> causes) {
        return notifications.receivers(job, "alert").stream()
                .flatMap(SharedAlertNotifier::eachAddress)
                .distinct()
                .flatMap(receiver -> causes.stream().map(cause -> new Topic(receiver, cause)))
                .toList();
    }

    /** The mail routes of a job are one receiver, but another job may have only some of them. A quoted name can have a comma. */
    private static Stream<Receiver> eachAddress(Receiver receiver) {
        return receiver.channel() != Notification.Channel.MAIL
                        || receiver.recipient().contains("\"")
                ? Stream.of(receiver)
                : Stream.of(receiver.recipient().split(",", -1))
                        .map(address -> new Receiver(receiver.channel(), address.strip()));
    }
}
