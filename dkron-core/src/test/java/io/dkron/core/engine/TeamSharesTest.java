package io.dkron.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobDefinition;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobName;
import io.dkron.core.job.MissedFirings.Reason;
import io.dkron.core.job.Overlap;
import io.dkron.core.queue.ForcedStartRule;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The team billing fills each shared limit, and the team shop is still served, also by the next leader. */
class TeamSharesTest {
    private final Bench bench = Bench.led();
    private final QueueBench queue = new QueueBench(bench);
    private final Team billing = Team.of(bench, "billing", "edit@dkron_server=any:billing-*", "work:billing*");
    private final Team shop = Team.of(bench, "shop", "edit@dkron_server=any:shop-*", "work:shop");

    TeamSharesTest() {
        bench.settings = bench.settings.within(1 << 20);
        bench.restart(Reason.DOWN);
        billing.save(daily("billing-a"));
        shop.save(daily("shop-a"));
    }

    private static JobDefinition.Builder daily(String name) {
        return Bench.manual(name)
                .schedule("@daily")
                .set(JobFields.OVERLAP, Overlap.QUEUE)
                .set(JobFields.QUEUE_LIMIT, 1_000);
    }

    private static String reason(Outcome refusal) {
        return ((Outcome.CapacityExceeded) refusal).reason();
    }

    private void assertShopQueues() {
        shop.save(daily("shop-a").schedule("@every 1s"));
        bench.passInSeconds(4);
        assertThat(queue.missed("shop-a")).isEmpty();
        assertThat(shop.run("shop-a")).isInstanceOf(Outcome.RunQueued.class);
    }

    @Test
    void p37TheQueue() {
        assertThat(((Outcome.QueueFull) Team.untilRefused(i -> billing.run("billing-a"))).reason())
                .contains("the memory of the queue is 256 kB", "kB by billing");
        bench.restart(Reason.NO_LEADER);
        billing.save(daily("billing-b"));
        billing.run("billing-b");
        assertThat(billing.run("billing-b")).isInstanceOf(Outcome.QueueFull.class);
        assertShopQueues();
    }

    @Test
    void p37ScheduledRunsCountByJobAndTheLogNamesIt() {
        billing.save(daily("billing-a").schedule("@every 1s"));
        bench.passInSeconds(300);
        assertThat(bench.all(Effect.Log.class))
                .filteredOn(line -> line.message().contains("kB by job billing-a"))
                .hasSize(1);
        assertShopQueues();
    }

    @Test
    void p37BackfillsAndTheirQueuedRuns() {
        assertThat(reason(Team.untilRefused(i -> billing.backfill("billing-a", 100, false))))
                .contains("backfills under way is 100", "100 by billing");
        bench.restart(Reason.NO_LEADER);
        assertThat(queue.stored()).hasSizeLessThan(250);
        assertThat(shop.backfill("shop-a", 1, false).done()).isTrue();
        assertThat(queue.running()).contains("shop-a");
        assertShopQueues();
    }

    @Test
    void p37EndedBackfills() {
        String id = ((Outcome.BackfillStored) shop.backfill("shop-a", 1, true))
                .backfill()
                .id();
        bench.passInSeconds(1);
        IntStream.range(0, 1_010).forEach(i -> billing.backfill("billing-a", 1, true));
        assertThat(StoredKinds.BACKFILLS.find(bench.store, bench.layout.keys(), id))
                .isPresent();
    }

    @Test
    void p37SuspensionsAndAnOperatorAfterTheWholeReserve() {
        assertThat(reason(Team.untilRefused(i -> billing.suspend("b" + i, "billing-*"))))
                .contains("suspensions is 200", "200 by billing");
        bench.restart(Reason.NO_LEADER);
        assertThat(shop.suspend("s", "shop-a").done()).isTrue();
        Team.untilRefused(i -> Team.of(bench, "t" + i, "run:x-*").suspend("t" + i, "x-*"));
        assertThat(Team.of(bench, "anna", "run").suspend("all", "*").done()).isTrue();
    }

    @Test
    void p37Declarations() {
        String large = "{'name':'a','description':'" + "x".repeat(900) + "'}";
        assertThat(reason(Team.untilRefused(i -> billing.register("billing" + i, "1", large))))
                .contains("declarations of live deployments is 64 kB", "kB by billing");
        assertThat(shop.register("shop", "1", large.replace("'a'", "'b'")).done())
                .isTrue();
        assertThat(bench.find("shop-b")).isPresent();
    }

    @Test
    void p37Applications() {
        assertThat(reason(Team.untilRefused(i -> billing.register("billing" + i, "1"))))
                .contains("applications is 1000", "1000 by billing");
        assertThat(shop.register("shop", "1").done()).isTrue();
    }

    @Test
    void p37TheMemoryForJobs() {
        assertThat(reason(Team.untilRefused(i -> billing.save(daily("billing-" + i)))))
                .contains("MB for jobs");
        assertThat(shop.save(daily("shop-b")).done()).isTrue();
    }

    @Test
    void anOperatorsSuspensionIsLiftedOnlyWithAGrantForAllJobs() {
        Team.of(bench, "anna", "admin").suspend("incident", "billing-a");
        billing.suspend("own", "billing-a");
        bench.restart(Reason.NO_LEADER);

        assertThat(billing.ask(request -> new Event.Resume(bench.now, request, "incident")))
                .isInstanceOf(Outcome.Forbidden.class);
        assertThat(billing.ask(request -> new Event.Resume(bench.now, request, "own"))
                        .done())
                .isTrue();
        assertThat(Team.of(bench, "ben", "run")
                        .ask(request -> new Event.Resume(bench.now, request, "incident"))
                        .done())
                .isTrue();
        assertThat(StoredKinds.SUSPENSIONS.entries(bench.store, bench.layout.keys()))
                .isExhausted();
    }

    private Outcome force(Team team, String job) {
        String id = ((Outcome.RunQueued) team.run(job)).id();
        return team.ask(request -> new Event.StartQueued(bench.now, request, new JobName(job), id));
    }

    @Test
    void exceedingAPoolNeedsAGrantForAllItsJobs() {
        queue.pool("shared", 1);
        queue.pool("both", 1, "billing-*", "shop-*");
        queue.pool("own", 1, "billing-*");
        for (String pool : List.of("shared", "both", "own")) {
            billing.save(QueueBench.using("billing-" + pool, pool, 1));
            billing.run("billing-" + pool);
        }
        billing.run("billing-a");
        bench.orders.clear();

        assertThat(force(billing, "billing-shared")).isInstanceOf(Outcome.Forbidden.class);
        assertThat(force(billing, "billing-both")).isInstanceOf(Outcome.Forbidden.class);
        force(billing, "billing-own");
        force(billing, "billing-a");
        force(Team.of(bench, "anna", "edit"), "billing-shared");
        assertThat(queue.running()).containsExactly("billing-own", "billing-a", "billing-shared");
        assertThat(ForcedStartRule.allows(billing.caller(), daily("billing-a").build(), List.of(), true))
                .isFalse();
    }

    @Test
    void anApplicationKeepsItsNamesWithinThoseOfAnotherButGetsNoNewOnes() {
        queue.pool("shop-eu", 1);
        queue.pool("shop-eu-db", 1);
        String old = "{'name':'eu-old','pools':{'shop-eu':1}}";
        shop.register("shop", "1", old);
        Team europe = Team.of(bench, "europe", "work:shop-eu");
        assertThat(europe.register("shop-eu", "1", "{'name':'sum','pools':{'shop-eu-db':1}}")
                        .done())
                .isTrue();
        bench.restart(Reason.NO_LEADER);

        for (String taken : List.of(
                "{'name':'eu-new'}", "{'name':'x','pools':{'shop-eu':1}}", "{'name':'x','pools':{'shop-eu-db':1}}")) {
            assertThat(((Outcome.Invalid) shop.register("shop", "2", old, taken)).problems())
                    .singleElement()
                    .asString()
                    .contains("among the names of the application shop-eu");
        }
        assertThat(shop.register("shop", "3", old, "{'name':'europe'}", "{'name':'eu'}")
                        .done())
                .isTrue();
        assertThat(bench.find("shop-europe")).isPresent();
        assertThat(bench.find("shop-eu-new")).isEmpty();
    }

    @Test
    void manyJobsThatMeetAFullQueueAtOnceAreExplainedOnce() {
        IntStream.range(0, 20)
                .forEach(i ->
                        billing.save(daily("billing-" + i).schedule("@every 1s").set(JobFields.QUEUE_LIMIT, 0)));
        bench.passInSeconds(2);

        assertThat(queue.missed("billing-19")).containsExactly("queue-full 1");
        assertThat(bench.all(Effect.Log.class))
                .filteredOn(line -> line.message().startsWith("queue full"))
                .hasSize(1);
    }
}
