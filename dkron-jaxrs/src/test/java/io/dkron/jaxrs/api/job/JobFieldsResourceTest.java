package io.dkron.jaxrs.api.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.core.job.JobFields;
import io.dkron.core.json.Json;
import io.dkron.jaxrs.message.Rendered;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JobFieldsResourceTest {
    private static final Map<String, Object> TABLE = Json.readObject(Rendered.json(JobFieldsResource::write));

    @Test
    void everyFieldIsListedInAGroupThatIsListed() {
        List<Object> groups = objects(TABLE.get("groups")).stream()
                .map(group -> group.get("name"))
                .toList();
        assertThat(objects(TABLE.get("fields")))
                .allSatisfy(field -> assertThat(groups).contains(field.get("group")))
                .extracting(field -> field.get("name"))
                .isEqualTo(JobFields.names());
        assertThat(TABLE.get("computed").toString()).contains("success_count", "recent");
    }

    @Test
    void aFieldTellsItsDefaultAndItsValidValues() {
        assertThat(field("every_weeks"))
                .containsAllEntriesOf(json("{'type':'integer','default':1,'limits':{'minimum':1,'maximum':104}}"));
        assertThat(field("exclude"))
                .containsAllEntriesOf(
                        json("{'type':'array','default':null,'items':{'type':'string','format':'calendar'}}"));
        assertThat(field("processors")).containsEntry("default", Json.NULL);
        assertThat(objects(field("concurrency").get("choices")))
                .extracting(choice -> choice.get("value"))
                .containsExactly("allow", "forbid");
        assertThat(objects(field("keep_logs").get("keys")))
                .extracting(key -> key.get("name") + " " + key.get("format"))
                .containsExactly("size size", "age duration");
    }

    private static Map<String, Object> field(String name) {
        return objects(TABLE.get("fields")).get(JobFields.names().indexOf(name));
    }

    private static List<Map<String, Object>> objects(Object array) {
        return ((List<?>) array).stream().map(Json::object).toList();
    }

    private static Map<String, Object> json(String singleQuoted) {
        return Json.object(Json.read(singleQuoted.replace('\'', '"')));
    }
}
