package io.dkron.core.hook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.hook.HookDelivery.Result;
import io.dkron.core.hook.HookPayloadReader.Payload;
import io.dkron.core.job.JobHook;
import io.dkron.core.job.ValueCondition;
import io.dkron.core.job.ValueCondition.Values;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HookPayloadReaderTest {
    private static Payload read(Map<String, String> params, Map<String, String> when, String body) {
        TreeMap<String, Values> allowed = new TreeMap<>();
        when.forEach((key, value) -> allowed.put(key, new Values(List.of(value), false)));
        return read(new JobHook("s", JobHook.Scheme.GITHUB, new TreeMap<>(params), new ValueCondition(allowed)), body);
    }

    private static Payload read(JobHook hook, String body) {
        return HookPayloadReader.read(
                hook,
                new HookRequest(
                        name -> Optional.of("push").filter(any -> name.equals("X-GitHub-Event")),
                        body.getBytes(UTF_8)));
    }

    private static void assertNoRun(Payload payload, Result result) {
        assertThat(payload)
                .isInstanceOfSatisfying(
                        Payload.NoRun.class, none -> assertThat(none.result()).isEqualTo(result));
    }

    @Test
    void pointersFindValuesAndLeaveOutWhatIsMissing() {
        Map<String, String> params = Map.of("a", "/x~1y/1/~0", "none", "/x~1y/9", "nil", "/n", "deep", "/n/more");

        assertThat(read(params, Map.of(), "{\"x/y\":[0,{\"~\":\"$(id)\\n\"}],\"n\":null}"))
                .isEqualTo(new Payload.Run(Map.of("a", "$(id)\n")));
    }

    @Test
    void allConditionsMustHold() {
        Map<String, String> when = Map.of("/action", "published", "/draft", "false", "/n", "3");

        assertThat(read(Map.of(), when, "{\"action\":\"published\",\"draft\":false,\"n\":3}"))
                .isEqualTo(new Payload.Run(Map.of()));
        assertNoRun(read(Map.of(), when, "{\"action\":\"published\",\"draft\":true,\"n\":3}"), Result.IGNORED);
        assertNoRun(read(Map.of(), when, "[]"), Result.IGNORED);
    }

    @Test
    void gitHubsFormIsReadAndItsPingIgnored() {
        String form = "payload=" + URLEncoder.encode("{\"ref\":\"a b+ü\"}", UTF_8);

        assertThat(read(Map.of("ref", "/ref"), Map.of(), form)).isEqualTo(new Payload.Run(Map.of("ref", "a b+ü")));
        assertNoRun(read(Map.of(), Map.of(), "{\"zen\":\"Be brief.\",\"hook_id\":1}"), Result.IGNORED);
    }

    @Test
    void aBodyMustBeJsonOnlyIfTheHookReadsIt() {
        assertThat(read(Map.of(), Map.of(), "plain")).isEqualTo(new Payload.Run(Map.of()));
        for (String body :
                List.of("", "plain", "payload=%zz", "[".repeat(10_000), "{\"ref\":\"" + "x".repeat(20_000) + "\"}")) {
            assertNoRun(read(Map.of("ref", "/ref"), Map.of(), body), Result.INVALID);
        }
    }

    @Test
    void aConditionOnAHeaderNeedsNoJson() {
        assertThat(read(Map.of(), Map.of("header:X-GitHub-Event", "push"), "plain"))
                .isEqualTo(new Payload.Run(Map.of()));
        assertThat(read(Map.of(), Map.of("header:X-GitHub-Event", "push", "/a", "1"), "{\"a\":1}"))
                .isEqualTo(new Payload.Run(Map.of()));
        assertNoRun(read(Map.of(), Map.of("header:X-GitHub-Event", "release"), "plain"), Result.IGNORED);
        assertNoRun(read(Map.of(), Map.of("header:X-Missing", "push"), "{}"), Result.IGNORED);
    }

    @Test
    void aConditionTakesSeveralValuesOrAllButSome() {
        ValueCondition when = new ValueCondition(new TreeMap<>(Map.of(
                "/action", new Values(List.of("opened", "reopened"), false),
                "/user", new Values(List.of("bot"), true),
                "header:X-GitHub-Event", new Values(List.of("release"), true))));
        JobHook hook = new JobHook("s", JobHook.Scheme.GITHUB, new TreeMap<>(), when);

        assertThat(read(hook, "{\"action\":\"reopened\",\"user\":\"ann\"}")).isEqualTo(new Payload.Run(Map.of()));
        assertThat(read(hook, "{\"action\":\"closed\",\"user\":\"ann\"}"))
                .isEqualTo(new Payload.NoRun(Result.IGNORED, "/action is not \"opened\" or \"reopened\""));
        for (String user : List.of("\"bot\"", "null", "{}")) {
            assertThat(read(hook, "{\"action\":\"opened\",\"user\":" + user + "}"))
                    .isEqualTo(new Payload.NoRun(Result.IGNORED, "/user is missing or \"bot\""));
        }
    }
}
