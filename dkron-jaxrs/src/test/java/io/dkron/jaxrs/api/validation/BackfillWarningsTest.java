package io.dkron.jaxrs.api.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobName;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackfillWarningsTest extends PipelineFixture {
    private final JobName orders = save("orders", atHour("2")).name();

    private List<String> warnings(int count, Duration gap) {
        return new BackfillWarnings(graph, visible, true)
                .of(
                        orders,
                        withFollowers(orders),
                        Stream.iterate(SAVED, at -> at.plus(gap)).limit(count).toList());
    }

    private List<String> warnings() {
        return warnings(3, Duration.ofDays(1));
    }

    @Test
    void joinsThatTheBackfillReachesNeedNoWarning() {
        save("prices", "'parent_job':'orders'");
        save("diamond", BOTH, BY_DAY);
        save("other", atHour("*"));
        save("either", "'needs':[{'job':'orders'},{'job':'other'}],'join':'any'");
        assertThat(warnings()).isEmpty();
    }

    @Test
    void aJoinWithoutKnownRoundsIsNotReached() {
        save("prices", atHour("18"));
        save("revenue", BOTH);

        assertThat(warnings()).singleElement().asString().contains("prices ended for the same round");
        save("prices", atHour("*"));
        assertThat(warnings()).singleElement().asString().contains("revenue will not run", "prices", "join_period");
    }

    @Test
    void aJoinBelowARoundTakesItsOrder() {
        save("prices", atHour("18"));
        save("revenue", BOTH);
        save("report", "'needs':[{'job':'revenue'},{'job':'prices'}]");

        assertThat(warnings()).hasSize(2).allSatisfy(text -> assertThat(text).contains("for the same round"));
    }

    @Test
    void aJoinByPeriodNeedsABackfillOfTheOtherFirstJobs() {
        save("feed", atHour("*"));
        save("prices", "'parent_job':'feed'");
        save("revenue", BOTH, BY_DAY);
        assertThat(warnings(401, Duration.ofHours(1)))
                .singleElement()
                .asString()
                .contains("prices ended for the same day", "backfill feed too");
        assertThat(warnings(400, Duration.ofDays(1))).hasSize(1);
        assertThat(warnings(401, Duration.ofDays(1))).last().asString().contains("400 open days", "has 401");
    }

    @Test
    void onlyVisibleJobsAreNamed() {
        save("hidden-source", atHour("3"));
        save("hidden-mail", "'parent_job':'orders','disabled':true");
        save("mail", "'parent_job':'orders','disabled':true");
        save("revenue", "'needs':[{'job':'orders'},{'job':'hidden-source'}]");
        save("hidden-join", "'needs':[{'job':'orders'},{'job':'hidden-source'}]");
        assertThat(warnings())
                .hasSize(2)
                .asString()
                .contains(": mail", "where another job")
                .doesNotContain("hidden");
    }
}
