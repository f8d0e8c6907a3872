package io.dkron.jaxrs.api.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.Job;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PipelineWarningsTest extends PipelineFixture {
    private List<String> warnings(String name, String... fields) {
        Job job = save(name, fields);
        return Warnings.messages(new PipelineWarnings(graph, visible).of(job, withFollowers(job.name())));
    }

    @BeforeEach
    void sources() {
        save("orders", atHour("2"));
        save("prices", atHour("3"), "'params':{'region':{'default':'eu'}}");
    }

    @Test
    void aPeriodIsRecommendedOnlyForIndependentParentsWithEqualIntervals() {
        assertThat(warnings("revenue", BOTH)).singleElement().asString().contains("set join_period");
        assertThat(warnings("revenue", BOTH, "'join':'any'")).isEmpty();
        assertThat(warnings("revenue", BOTH, BY_DAY)).isEmpty();
        assertThat(warnings("mail", "'parent_job':'revenue'")).isEmpty();
        assertThat(warnings("clean", "'needs':[{'job':'revenue'},{'job':'mail'}]"))
                .isEmpty();
        save("prices", atHour("*"));
        assertThat(warnings("revenue", BOTH)).isEmpty();
    }

    @Test
    void anInheritedNameNeedsAFirstJobThatDeclaresIt() {
        String region = "'params':{'region':{'inherit':true}}";
        assertThat(warnings("revenue", BOTH, BY_DAY, region)).isEmpty();
        assertThat(warnings("load", "'parent_job':'orders'", region))
                .singleElement()
                .asString()
                .contains("params.region", "fail");
        save("hidden", atHour("2"));
        assertThat(warnings("load", "'parent_job':'hidden'", region)).isEmpty();
    }

    @Test
    void aParentThatLeavesTheSharedZoneNamesTheVisibleJoins() {
        save("revenue", BOTH, BY_DAY);
        save("hidden", BOTH, BY_DAY);
        save("zoned", BOTH, BY_DAY, "'timezone':'UTC'");
        assertThat(warnings("orders", atHour("2"))).isEmpty();
        assertThat(warnings("orders", atHour("2"), "'timezone':'Asia/Tokyo'"))
                .singleElement()
                .asString()
                .startsWith("revenue has join_period");
    }
}
