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

    @Test
    void aParentThatOnlyHasTasksIsNamedIfItIsVisible() {
        save("mails", "'schedule':'@manually','tasks':{}");
        save("hidden", "'schedule':'@manually','tasks':{}");
        save("mixed", atHour("2"), "'tasks':{}");
        assertThat(warnings("log", "'parent_job':'mails'"))
                .singleElement()
                .asString()
                .contains("mails only has tasks");
        assertThat(warnings("log", "'parent_job':'hidden'")).isEmpty();
        assertThat(warnings("log", "'parent_job':'mixed'")).isEmpty();
        assertThat(warnings("log", "'parent_job':'not-stored'")).isEmpty();
    }

    @Test
    void aJoinOfBranchesThatExcludeEachOtherNeedsOptional() {
        save("all", "'needs':[{'job':'orders','when':{'mode':'all'}}]");
        save("new", "'needs':[{'job':'orders','when':{'mode':['new','mixed']}}]");
        save("mixed", "'needs':[{'job':'orders','when':{'mode':'mixed'}}]");
        save("below", "'parent_job':'new'");
        save("hidden", "'parent_job':'new'");
        assertThat(warnings("join", "'needs':[{'job':'all'},{'job':'below'}]"))
                .singleElement()
                .asString()
                .contains("all and below", "set optional");
        assertThat(warnings("join", "'needs':[{'job':'all','optional':true},{'job':'new'}]"))
                .hasSize(1);
        assertThat(warnings("join", "'needs':[{'job':'all'},{'job':'new'}],'join':'any'"))
                .isEmpty();
        assertThat(warnings("join", "'needs':[{'job':'all'},{'job':'new','on':'always'}]"))
                .isEmpty();
        assertThat(warnings("join", "'needs':[{'job':'mixed'},{'job':'new'}]")).isEmpty();
        assertThat(warnings("join", "'needs':[{'job':'all'},{'job':'hidden'}]")).isEmpty();
        assertThat(warnings("join", "'needs':[{'job':'all','optional':true},{'job':'new','optional':true}]"))
                .isEmpty();
        assertThat(warnings("last", "'needs':[{'job':'join'},{'job':'all'}]")).isEmpty();
    }

    @Test
    void aConditionOnAParameterOnlyBranchesIfItIsInherited() {
        String inherited = "'parent_job':'prices','params':{'region':{'inherit':true}}";
        assertThat(warnings("eu", inherited, "'when':{'region':'eu'}")).isEmpty();
        save("us", inherited, "'when':{'region':'us'}");
        assertThat(warnings("join", "'needs':[{'job':'eu'},{'job':'us'}]")).hasSize(1);
        assertThat(warnings("us", "'parent_job':'prices','params':{'region':{'default':'us'}},'when':{'region':'us'}"))
                .singleElement()
                .asString()
                .startsWith("when.region always sees");
        assertThat(warnings("join", "'needs':[{'job':'eu'},{'job':'us'}]")).isEmpty();
    }
}
