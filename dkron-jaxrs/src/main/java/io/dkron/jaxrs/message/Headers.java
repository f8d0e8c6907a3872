package io.dkron.jaxrs.message;

import io.dkron.core.access.Caller;
import io.dkron.core.engine.Condition;
import io.dkron.core.engine.Request;
import io.dkron.core.job.JobName;
import io.dkron.jaxrs.problem.ApiProblem;
import io.dkron.jaxrs.problem.ProblemType;
import io.dkron.server.service.route.Deadlines;
import jakarta.ws.rs.core.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** Reads request headers and writes response headers. Stateless. */
public final class Headers {
    private static final int MOST_WARNINGS = 20;
    private static final int LONGEST_WARNING = 300; // clients accept at least 8 KiB of headers
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(300);

    private Headers() {}

    /** In a response it tells the job from others that had its name. In a request it is a precondition. */
    public static final String JOB_UID = "Dkron-Job-Uid";

    /** {@code /v1/jobs/NAME}, percent-encoded. */
    public static String location(JobName job) {
        return "/v1/jobs/" + percentEncoded(job.value(), "-._~");
    }

    public static String etag(long revision) {
        return "\"" + revision + "\"";
    }

    /**
     * The request's id and deadline for the leader. Call this as soon as the body is read: the time starts to run then.
     *
     * @throws ApiProblem if the key is invalid
     */
    public static Request request(Call call) {
        Optional<String> key = call.header("Idempotency-Key");
        if (key.isPresent() && !key.get().matches("[\\x21-\\x7e]([\\x20-\\x7e]{0,253}[\\x21-\\x7e])?")) {
            throw ApiProblem.header("Idempotency-Key", "must be 1 to 255 printable characters");
        }
        Optional<String> retention = call.header("Dkron-Key-Retention");
        if (retention.filter(text -> !text.equals("short")).isPresent()) {
            throw ApiProblem.header("Dkron-Key-Retention", "must be short, or left out");
        }
        return stamped(call, requestId(call, call.id()), key.isPresent()).withShortKey(retention.isPresent());
    }

    /** The caller's request for a change that can be repeated without harm, so that it needs no key. */
    public static Request repeatable(Call call) {
        return stamped(call, UUID.randomUUID().toString(), false);
    }

    /** The request of a route that needs no login, and checks by itself what the caller has shown. */
    public static Request withoutLogin(Call call) {
        return request(call).by(Caller.SYSTEM).verifiedBy(Optional.empty());
    }

    /** A request of this server itself, with all rights and nobody's name: for a GET that has to store something. */
    public static Request own(Call call) {
        Deadlines.Stamp stamp = call.stamp();
        return Request.system(UUID.randomUUID().toString(), false, stamp.until())
                .with(stamp.receipt());
    }

    private static Request stamped(Call call, String id, boolean clientKey) {
        Deadlines.Stamp stamp = call.stamp();
        return new Request(id, clientKey, stamp.until(), call.caller(), Optional.of(call.origin()))
                .verifiedBy(call.verified())
                .with(stamp.receipt());
    }

    /** The id of the caller's request with that key. */
    public static String requestId(Call call, String key) {
        return prefix(call) + key;
    }

    /** The key that the client may send, of a request's id. */
    public static String key(Call call, String id) {
        String prefix = prefix(call);
        return id.startsWith(prefix) ? id.substring(prefix.length()) : id;
    }

    /** One caller's key never answers another's. */
    private static String prefix(Call call) {
        String name = call.caller().name();
        return name.isEmpty() ? "" : name + "/";
    }

    /** Whether {@link #condition} depends on {@code current}. */
    public static boolean compares(Call call, boolean required) {
        if (call.header("If-None-Match").filter("*"::equals).isPresent()) {
            return false;
        }
        return call.header("If-Match")
                .map(match -> match.equals("*") || match.contains(","))
                .orElse(required);
    }

    /** As {@link #condition}, with {@value #JOB_UID}. */
    public static Condition jobCondition(Call call, OptionalLong current, boolean required) {
        return condition(call, current, required).withUid(call.header(JOB_UID));
    }

    /**
     * The condition in {@code If-Match} and {@code If-None-Match}.
     *
     * @param current the job's present revision; empty if there is no such job
     * @param required whether an update must carry {@code If-Match}
     */
    public static Condition condition(Call call, OptionalLong current, boolean required) {
        if (call.header("If-None-Match").filter("*"::equals).isPresent()) {
            return Condition.ABSENT;
        }
        Optional<String> match = call.header("If-Match");
        if (match.isEmpty()) {
            if (required && current.isPresent()) {
                throw ApiProblem.of(
                        ProblemType.PRECONDITION_REQUIRED,
                        "Changing a job requires If-Match with its ETag (setting require-if-match).");
            }
            return Condition.NONE;
        }
        if (match.get().equals("*")) {
            return current.isPresent() ? Condition.NONE : Condition.revision(0); // no job has revision 0
        }
        List<Long> revisions = revisions(match.get());
        boolean holds = current.isPresent() && revisions.contains(current.getAsLong());
        return Condition.revision(holds ? current.getAsLong() : revisions.isEmpty() ? 0 : revisions.get(0));
    }

    /** How long the client waits for the end of a run. {@code applied} is the value of {@code Preference-Applied}. */
    public record Wait(Duration atMost, boolean respondAsync, Optional<String> applied) {}

    /**
     * Reads {@code Prefer: respond-async} and {@code Prefer: wait=N}. Both together mean (RFC 7240): wait N seconds,
     * then answer 202 if the run has not ended.
     */
    public static Wait wait(Call call, Duration byDefault) {
        boolean async = false;
        Optional<Duration> atMost = Optional.empty();
        for (String each : call.header("Prefer").map(text -> text.split("[,;]")).orElse(new String[0])) {
            String preference = each.strip().replaceAll("\\s*=\\s*\"?(\\d+)\"?", "=$1");
            async |= preference.equalsIgnoreCase("respond-async");
            if (atMost.isEmpty() && preference.matches("(?i)wait=\\d{1,9}")) {
                Duration asked = Duration.ofSeconds(Integer.parseInt(preference.substring("wait=".length())));
                atMost = Optional.of(asked.compareTo(LONGEST_WAIT) > 0 ? LONGEST_WAIT : asked);
            }
        }
        List<String> applied = new ArrayList<>();
        if (async) {
            applied.add("respond-async");
        }
        atMost.ifPresent(time -> applied.add("wait=" + time.toSeconds()));
        return new Wait(
                atMost.orElse(async ? Duration.ZERO : byDefault),
                async,
                Optional.of(String.join(", ", applied)).filter(text -> !text.isEmpty()));
    }

    /** Adds a {@code Warning} header for each of the first 20 texts. */
    public static void warn(Response.ResponseBuilder answer, List<String> warnings) {
        warnings.stream()
                .limit(MOST_WARNINGS)
                .map(w -> w.length() <= LONGEST_WARNING ? w : w.substring(0, LONGEST_WARNING) + "…")
                .forEach(w -> answer.header("Warning", "299 dkron \"" + quoted(w) + "\""));
    }

    private static String quoted(String text) {
        return percentEncoded(text, " !#$&'()*+,-./:;<=>?@[]^_`{|}~")
                .replace("%22", "\\\"")
                .replace("%5C", "\\\\");
    }

    /** Writes all bytes but ASCII letters, digits and {@code kept} as {@code %XX}. */
    private static String percentEncoded(String text, String kept) {
        StringBuilder out = new StringBuilder(text.length() + 16);
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (b & 0xff);
            if (c < 0x80 && (Character.isLetterOrDigit(c) || kept.indexOf(c) >= 0)) {
                out.append(c);
            } else {
                out.append('%').append(String.format("%02X", (int) c));
            }
        }
        return out.toString();
    }

    private static List<Long> revisions(String match) {
        List<Long> revisions = new ArrayList<>();
        for (String each : match.split(",")) {
            String tag = each.strip();
            if (tag.matches("\"\\d{1,18}\"")) {
                revisions.add(Long.parseLong(tag.substring(1, tag.length() - 1)));
            }
        }
        return revisions;
    }
}
