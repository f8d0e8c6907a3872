package io.dkron.core.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dkron.core.json.Json;
import io.dkron.core.worker.WorkerRequest;
import io.dkron.core.worker.WorkerRequest.Kind;
import java.util.List;
import java.util.Map;

/** One worker of the application {@code shop}, whose requests a test sends by hand. JSON may have ' for ". */
record WorkerBench(Bench bench, String id) {
    static final String APP = "shop";

    static Map<String, Object> json(String text) {
        return Json.readObject(text.replace('\'', '"').getBytes(UTF_8));
    }

    /** The body of a reply, as a worker reads it. */
    static Map<String, Object> body(Outcome outcome) {
        if (outcome instanceof Outcome.Reply reply) {
            return Json.readObject(Json.write(reply.body()));
        }
        throw new AssertionError("no reply: " + outcome);
    }

    static List<Map<String, Object>> objects(Map<String, Object> body, String name) {
        return ((List<?>) body.get(name)).stream().map(Json::object).toList();
    }

    static List<String> texts(Map<String, Object> body, String name) {
        return ((List<?>) body.get(name)).stream().map(Object::toString).toList();
    }

    Request send(Kind kind, String body) {
        return send(bench.request(), kind, body);
    }

    Request send(Request request, Kind kind, String body) {
        bench.step(new Event.Work(bench.now, request, WorkerRequest.parse(kind, APP, id, json(body))));
        return request;
    }

    Outcome register(String version, String... jobs) {
        return bench.answer(
                send(Kind.REGISTER, "{'version':'" + version + "','jobs':[" + String.join(",", jobs) + "]}"));
    }

    /** Opens a poll that names these runs. */
    Request poll(int slots, String... running) {
        return send(Kind.POLL, "{'slots':" + slots + ",'running':" + array(running) + "}");
    }

    /** The ids that a poll was offered; none while it is open. */
    List<String> offers(Request poll) {
        return bench.answers(poll).stream()
                .flatMap(answer -> objects(body(answer), "offers").stream())
                .map(offer -> Json.text(offer, "id"))
                .toList();
    }

    Request sendClaim(String token, String... runs) {
        return send(Kind.CLAIM, "{'token':'token-00" + token + "','runs':" + array(runs) + "}");
    }

    /** The grants. */
    List<Map<String, Object>> claim(String token, String... runs) {
        return objects(body(bench.answer(sendClaim(token, runs))), "granted");
    }

    /** Starts the job by hand, and polls and claims its run. Returns the run's id. */
    String take(String job) {
        bench.run(job);
        String run = offers(poll(100)).get(0);
        if (claim("take", run).size() != 1) {
            throw new AssertionError("not granted: " + run);
        }
        return run;
    }

    /** Returns the ids that are done. */
    List<String> report(String run, String fields) {
        Request request = send(Kind.REPORT, "{'reports':[{'id':'" + run + "'," + fields + "}]}");
        return texts(body(bench.answer(request)), "done");
    }

    void leave() {
        send(Kind.LEAVE, "{}");
    }

    /** Lets time pass, with a poll each second that takes no offers. */
    void live(int seconds, String... running) {
        for (int i = 0; i < seconds; i++) {
            poll(0, running);
            bench.passInSeconds(1);
        }
    }

    private static String array(String... texts) {
        return new String(Json.write(List.of(texts)), UTF_8);
    }
}
