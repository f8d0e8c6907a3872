package io.dkron.jaxrs.api.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.agent.yaml.YamlWriter;
import io.dkron.core.access.Role;
import io.dkron.core.cluster.Member;
import io.dkron.core.cluster.MemberJson;
import io.dkron.core.cluster.MemberStatus;
import io.dkron.core.execution.Execution;
import io.dkron.core.execution.ExecutionJson;
import io.dkron.core.execution.ExecutionState;
import io.dkron.core.execution.Notification;
import io.dkron.core.execution.OutputTail;
import io.dkron.core.execution.RunDetails;
import io.dkron.core.execution.RunInput;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunTicket;
import io.dkron.core.execution.TaskInput;
import io.dkron.core.execution.Termination;
import io.dkron.core.execution.Trigger;
import io.dkron.core.execution.WorkUnit;
import io.dkron.core.execution.WorkerClaim;
import io.dkron.core.job.ExecutionId;
import io.dkron.core.job.Job;
import io.dkron.core.job.JobFields;
import io.dkron.core.job.JobJson;
import io.dkron.core.job.JobName;
import io.dkron.core.job.JobStatus;
import io.dkron.core.json.Json;
import io.dkron.core.json.Profile;
import io.dkron.jaxrs.access.Everybody;
import io.dkron.jaxrs.access.Needs;
import io.dkron.jaxrs.api.Api;
import io.dkron.jaxrs.message.Rendered;
import io.dkron.jaxrs.problem.KnownParameters;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The description says exactly what is served. */
class OpenApiTest {
    private static final Map<String, Object> DOCUMENT = OpenApiDocument.load();

    @Test
    void pathsAndMethodsAreThoseOfTheResources() throws Exception {
        Map<String, String> described = new TreeMap<>();
        Json.object(DOCUMENT.get("paths"))
                .forEach((path, methods) -> Json.object(methods)
                        .forEach((method, description) -> described.put(
                                method + " " + path,
                                Json.object(description)
                                        .getOrDefault("x-role", "none")
                                        .toString())));
        assertThat(described).isEqualTo(served());
    }

    /** A documented parameter that the annotation lacks would be refused. */
    @Test
    void routesThatRefuseUnknownParametersKnowTheDocumentedOnes() throws Exception {
        for (Class<?> resource : resources()) {
            for (Method method : resource.getDeclaredMethods()) {
                if (method.isAnnotationPresent(KnownParameters.class)) {
                    String path = path(resource.getAnnotation(Path.class), method.getAnnotation(Path.class));
                    assertThat(queryParameters(path, method.isAnnotationPresent(PUT.class) ? "put" : "post"))
                            .as(path)
                            .filteredOn(name -> !name.equals("dry_run"))
                            .containsExactlyInAnyOrder(
                                    method.getAnnotation(KnownParameters.class).value());
                }
            }
        }
    }

    private static List<String> queryParameters(String path, String method) {
        Map<String, Object> shared =
                Json.object(Json.object(DOCUMENT.get("components")).get("parameters"));
        Map<String, Object> operation = Json.object(
                Json.object(Json.object(DOCUMENT.get("paths")).get(path)).get(method));
        return ((List<?>) operation.get("parameters"))
                .stream()
                        .map(Json::object)
                        .map(parameter -> parameter.get("$ref") instanceof String reference
                                ? Json.object(shared.get(reference.substring(reference.lastIndexOf('/') + 1)))
                                : parameter)
                        .filter(parameter -> "query".equals(parameter.get("in")))
                        .map(parameter -> parameter.get("name").toString())
                        .toList();
    }

    @Test
    void fieldsAreThoseOfTheCodecInItsOrder() {
        Map<String, Object> examples = new TreeMap<>();
        JobFields.all().forEach(field -> examples.put(field.jsonName(), field.exampleJson()));
        Job job = JobJson.read(Json.write(examples));
        assertThat(fields("Job"))
                .filteredOn(field -> !List.of("situation", "uid", "pipeline").contains(field))
                .isEqualTo(keys(JobJson.write(job, List.of(), Profile.V4)));
        Execution cut = new Execution(
                        new ExecutionId(1, "n"),
                        new JobName("a"),
                        new RunKey("u", "c", "n", 1),
                        1,
                        Trigger.MANUAL,
                        Optional.empty(),
                        Optional.empty(),
                        ExecutionState.RUNNING,
                        Instant.EPOCH,
                        Optional.empty(),
                        "",
                        false,
                        new OutputTail(new byte[] {'x'}, 2))
                .with()
                .termination(new Termination(Optional.of(Termination.Reason.TIMEOUT), OptionalInt.of(143)))
                .startedBy("anna")
                .cancelledBy("ben")
                .processorErrors(List.of("files: cannot write"))
                .input(RunInput.NONE
                        .withChain("c")
                        .withBackfill("b")
                        .withUnit(new WorkUnit("1970-01-01", Instant.EPOCH, ZoneOffset.UTC, Optional.empty()))
                        .withTask(new TaskInput("order-17", 1, 1, ""))
                        .withParams(new TreeMap<>(Map.of("limit", "5")))
                        .withTicket(new RunTicket(new TreeMap<>(Map.of("db", 1)), Optional.of(Instant.EPOCH), 1)))
                .result(new TreeMap<>(Map.of("rows", "42")))
                .wave(1)
                .journal(new WorkerClaim("w1", "12345678").journal())
                .firstNode(Optional.of("m"))
                .notBefore(Optional.of(Instant.EPOCH))
                .replacement("o")
                .details(RunDetails.NONE.with(RunDetails.CONTAINER_ID, "c1"))
                .build()
                .told(List.of(new Notification(
                        Notification.Channel.MAIL, Notification.Moment.END, false, 3, Instant.EPOCH, "no")));
        Execution item = cut.with()
                .input(cut.input().withTask(new TaskInput(TaskInput.keyOfItem(1, 3), 1, 1, "")))
                .build();
        Map.of(cut, List.of("item", "item_of"), item, List.of("task"))
                .forEach((run, absent) -> assertThat(fields("Execution").stream()
                                .filter(name -> !absent.contains(name))
                                .toList())
                        .isEqualTo(keys(Json.render(json -> ExecutionJson.write(
                                json,
                                run,
                                Profile.V4,
                                ExecutionJson.View.LISTED,
                                -1,
                                Optional.of(JobStatus.FAILED))))));
        Map<String, Object> told =
                Json.object(((List<?>) Json.readObject(ExecutionJson.write(cut, Profile.V4, ExecutionJson.View.SINGLE))
                                .get("notifications"))
                        .get(0));
        assertThat(fields("Notification")).containsExactlyElementsOf(told.keySet());
        Member member = new Member("i", "n", "1.2.3.4", 1, 2, true, new TreeMap<>(), MemberStatus.ALIVE, "j");
        assertThat(fields("Member"))
                .isEqualTo(keys(
                        Rendered.json(json -> MemberJson.write(json, member, true, Map.of("cordon", Map.of())))));
    }

    @Test
    void theSchemaOfAJobKeepsWhatGeneratedClientsDependOn() {
        Map<String, Object> properties =
                Json.object(Json.readObject(Json.write(JobSchema.build())).get("properties"));
        Map.of(
                        "retries", "{'type':'integer','format':'int32','minimum':0}",
                        "success_count", "{'type':'integer','format':'int64','readOnly':true}",
                        "starts_at", "{'type':'string','format':'date-time','nullable':true}",
                        "tags", "{'type':'object','additionalProperties':{'type':'string'},'nullable':true}",
                        "concurrency", "{'type':'string','enum':['allow','forbid','']}",
                        "exclude", "{'type':'array','items':{'type':'string'}}")
                .forEach((name, released) -> assertThat(Json.object(properties.get(name)))
                        .as(name)
                        .containsAllEntriesOf(Json.object(Json.read(released.replace('\'', '"')))));
        assertThat(Json.object(properties.get("timeout"))).doesNotContainKeys("format", "default", "nullable");
    }

    @Test
    void everyReferenceLeadsSomewhereAndEveryComponentIsUsed() {
        Set<String> components = new TreeSet<>();
        Json.object(DOCUMENT.get("components")).forEach((kind, named) -> {
            if (!kind.equals("securitySchemes")) {
                Json.object(named).keySet().forEach(name -> components.add("#/components/" + kind + "/" + name));
            }
        });
        assertThat(new TreeSet<>(references(DOCUMENT).toList())).isEqualTo(components);
    }

    @Test
    void yamlSaysTheSame() {
        Object read = new Load(LoadSettings.builder().build()).loadFromString(YamlWriter.write(DOCUMENT));
        assertThat(Json.write(withJsonNulls(read))).isEqualTo(Json.write(DOCUMENT));
    }

    private static Object withJsonNulls(Object yaml) {
        if (yaml instanceof Map<?, ?> map) {
            Map<String, Object> object = new LinkedHashMap<>();
            map.forEach((key, value) -> object.put((String) key, withJsonNulls(value))); // "200" must stay a string
            return object;
        }
        if (yaml instanceof List<?> list) {
            return list.stream().map(OpenApiTest::withJsonNulls).toList();
        }
        return yaml == null ? Json.NULL : yaml;
    }

    private static List<String> fields(String schema) {
        Map<String, Object> schemas =
                Json.object(Json.object(DOCUMENT.get("components")).get("schemas"));
        return List.copyOf(
                Json.object(Json.object(schemas.get(schema)).get("properties")).keySet());
    }

    private static List<String> keys(byte[] json) {
        return List.copyOf(Json.readObject(json).keySet());
    }

    private static Stream<String> references(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .flatMap(e ->
                            e.getKey().equals("$ref") ? Stream.of(e.getValue().toString()) : references(e.getValue()));
        }
        return value instanceof List<?> list ? list.stream().flatMap(OpenApiTest::references) : Stream.empty();
    }

    /** Each method and path with the role that it needs. */
    private static Map<String, String> served() throws IOException, URISyntaxException, ClassNotFoundException {
        Map<String, String> served = new TreeMap<>();
        for (Class<?> resource : resources()) {
            for (Method method : resource.getDeclaredMethods()) {
                for (Annotation each : method.getAnnotations()) {
                    HttpMethod http = each.annotationType().getAnnotation(HttpMethod.class);
                    if (http != null) {
                        served.put(
                                http.value().toLowerCase(Locale.ROOT) + " "
                                        + path(resource.getAnnotation(Path.class), method.getAnnotation(Path.class)),
                                role(method));
                    }
                }
            }
        }
        return served;
    }

    private static String role(Method method) {
        if (method.isAnnotationPresent(Everybody.class)) {
            return "none";
        }
        return Optional.ofNullable(method.getAnnotation(Needs.class))
                .map(Needs::value)
                .orElse(Role.ADMIN)
                .text();
    }

    private static String path(Path type, Path method) {
        String whole = "/" + type.value() + (method == null ? "" : "/" + method.value());
        String path = whole.replaceAll("/+", "/").replaceAll(":\\s*[^}]*", "");
        return path.length() > 1 && path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    /** Every class of ours with a path. */
    private static List<Class<?>> resources() throws IOException, URISyntaxException, ClassNotFoundException {
        java.nio.file.Path root = Paths.get(
                Api.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<Class<?>> found = new ArrayList<>();
        try (Stream<java.nio.file.Path> files = Files.walk(root)) {
            for (java.nio.file.Path file : files.toList()) {
                String name = root.relativize(file).toString().replace('/', '.');
                if (name.endsWith(".class")) {
                    found.add(
                            Class.forName(name.substring(0, name.lastIndexOf('.')), false, Api.class.getClassLoader()));
                }
            }
        }
        found.removeIf(type -> !type.isAnnotationPresent(Path.class));
        return found;
    }
}
