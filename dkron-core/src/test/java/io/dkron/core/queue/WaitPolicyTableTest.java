package io.dkron.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the manual's table from {@link WaitPolicy}. With {@code -Ddkron.write=true} it rewrites the page. */
class WaitPolicyTableTest {
    private static final Path PAGE = Path.of("../docs/6-reference/queues.md");
    private static final String HEADER =
            "| why, and what ends it | kind of run | a new run | one that is queued already |\n|---|---|---|---|\n";

    /** Other pages say what disabling and a quarantine do. */
    private static final Set<WaitReason> REASONS = EnumSet.range(WaitReason.SUSPENSION, WaitReason.WORKERS_BUSY);

    @Test
    void theManualShowsThePolicy() throws IOException {
        String page = Files.readString(PAGE);
        int start = page.indexOf(HEADER);
        String shown = page.substring(start, page.indexOf("\n\n", start) + 1);
        String table = HEADER + REASONS.stream().map(WaitPolicyTableTest::rows).collect(Collectors.joining());
        if (Boolean.getBoolean("dkron.write")) {
            Files.writeString(PAGE, page.replace(shown, table));
        } else {
            assertThat(shown).isEqualTo(table);
        }
    }

    private static String rows(WaitReason reason) {
        Map<String, String> kindsByActions = Stream.of(RunKind.values())
                .filter(kind -> kind != RunKind.BACKFILL)
                .collect(Collectors.groupingBy(
                        kind -> actions(kind, reason),
                        LinkedHashMap::new,
                        Collectors.mapping(WaitPolicyTableTest::name, Collectors.joining(", "))));
        StringBuilder rows = new StringBuilder();
        kindsByActions.forEach((actions, kinds) -> rows.append(
                "| " + (rows.isEmpty() ? describe(reason) + " " : "") + "| " + kinds + " | " + actions + " |\n"));
        return rows.toString();
    }

    /** The page says so in one sentence, which saves a row for each reason. */
    @Test
    void runsOfBackfillsAlwaysWaitWithoutALimit() {
        assertThat(WaitReason.values())
                .flatExtracting(reason -> List.of(
                        WaitPolicy.onArrival(RunKind.BACKFILL, reason), WaitPolicy.inQueue(RunKind.BACKFILL, reason)))
                .containsOnly(WaitPolicy.Action.WAIT);
    }

    private static String actions(RunKind kind, WaitReason reason) {
        return describe(WaitPolicy.onArrival(kind, reason), kind) + " | "
                + (kind == RunKind.EXECUTION || kind == RunKind.TASK
                        ? "-"
                        : describe(WaitPolicy.inQueue(kind, reason), kind));
    }

    private static String name(RunKind kind) {
        return kind == RunKind.MANUAL_IN_TURN ? "`?queue`" : kind.name().toLowerCase(Locale.ROOT);
    }

    private static String describe(WaitPolicy.Action action, RunKind kind) {
        return switch (action) {
            case PROCEED -> "starts";
            case BY_OVERLAP -> "as `overlap` says";
            case QUEUE -> "waits in the queue";
            case GRACE -> "waits for the grace";
            case WAIT -> "waits without limit";
            case DROP -> kind.isRefusable() ? "is refused" : "is missed";
        };
    }

    private static String describe(WaitReason reason) {
        return switch (reason) {
            case QUARANTINE, INACTIVE -> throw new IllegalArgumentException(reason.text());
            case SUSPENSION -> "its job is suspended, until it is resumed";
            case OVERLAP -> "its job allows no overlap, until the earlier run has ended";
            case PREVIOUS_DAY -> "the day before is not done, with `after_previous`";
            case POOL -> "a pool is full, until it has slots";
            case NODE_FULL -> "its nodes are full, until one has slots";
            case NODE_AWAY -> "its nodes are down or stopping, until one is back";
            case CORDON -> "its nodes are cordoned, until one is uncordoned";
            case NO_WORKER -> "no worker has its method, until one registers";
            case WORKERS_UNKNOWN -> "the same, in the first 10 s of a new leader";
            case WORKERS_BUSY -> "1,000 runs of its job wait for busy workers, until one is claimed";
        };
    }
}
