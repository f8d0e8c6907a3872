package io.dkron.jaxrs.api;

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

    @Test
    void theOpenApiSchemaKeepsWhatGeneratedClientsDependOn() {
        Map<String, Object> properties =
                Json.object(Json.readObject(Json.write(JobSchema.build())).get("properties"));
        Map.of(
                        "retries", "{'type':'integer','format':'int32','minimum':0}",
                        "success_count", "{'type':'integer','format':'int64','readOnly':true}",
                        "starts_at", "{'type':'string','format':'date-time','nullable':true}",
                        "tags", "{'type':'object','additionalProperties':{'type':'string'},'nullable':true}",
                        "concurrency", "{'type':'string','enum':['allow','forbid','']}",
                        "exclude", "{'type':'array','items':{'type':'string'}}")
                .forEach((name, released) ->
                        assertThat(Json.object(properties.get(name))).as(name).containsAllEntriesOf(json(released)));
        assertThat(Json.object(properties.get("timeout"))).doesNotContainKeys("format", "default", "nullable");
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
