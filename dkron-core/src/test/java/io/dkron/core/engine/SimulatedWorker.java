package io.dkron.core.engine;

import static io.dkron.core.engine.WorkerBench.APP;
import static io.dkron.core.engine.WorkerBench.body;
import static io.dkron.core.engine.WorkerBench.objects;
import static io.dkron.core.engine.WorkerBench.texts;

import io.dkron.core.engine.SimulatedCluster.Sabotage;
import io.dkron.core.json.Json;
import io.dkron.core.worker.WorkerRequest;
import io.dkron.core.worker.WorkerRequest.Kind;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A pod that follows the worker protocol. It has no disk, and keeps its id when it restarts, which must do no harm. */
final class SimulatedWorker {
    private static final int SLOTS = 3;
    private static final Duration TIME_LIMIT = Duration.ofSeconds(30);

    final SimulatedNode process;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final WorkerChecker checker;
    private final Set<String> held = new LinkedHashSet<>();
    private final Set<String> started = new LinkedHashSet<>();
    private final Set<String> executing = new LinkedHashSet<>();
    private final Set<String> cancelling = new LinkedHashSet<>();
    private Map<String, Object> registration = Map.of();
    private String refillToken = "";
    private boolean refilling;
    private boolean draining;
    private long life;

    SimulatedWorker(SimulatedCluster cluster, WorkerChecker checker, String id) {
        this.cluster = cluster;
        this.simulation = cluster.simulation;
        this.checker = checker;
        process = new SimulatedNode(simulation, id, false);
        cluster.workers.add(this);
    }

    /** Kills the process, and starts it again with these declarations. */
    void restart(Map<String, Object> deployment, Duration after) {
        process.kill();
        executing.clear();
        long mine = ++life;
        simulation.after(after, () -> mine == life, () -> {
            process.up = true;
            registration = deployment;
            draining = false;
            refilling = false;
            refillToken = "";
            held.clear();
            started.clear();
            cancelling.clear();
            register();
        });
    }

    /** Lets its runs finish, leaves, and starts again with these declarations. */
    void replace(Map<String, Object> deployment) {
        draining = true;
        if (!process.up) {
            restart(deployment, Duration.ZERO);
        } else if (held.isEmpty()) {
            repeat(Kind.LEAVE, Map.of(), left -> restart(deployment, simulation.millis(0, 5_000)));
        } else {
            process.later(Duration.ofSeconds(1), () -> replace(deployment));
        }
    }

    /** Starts a worker with the same declarations, under a new id. */
    void startSuccessor(Duration after) {
        new SimulatedWorker(cluster, checker, process.name + "b").restart(registration, after);
    }

    /** Drains for that time, and then leaves, whatever still runs. */
    void leave(Duration drain, Runnable then) {
        draining = true;
        process.later(drain, () -> {
            process.changed();
            repeat(Kind.LEAVE, Map.of(), left -> then.run());
        });
    }

    boolean isCancelling(String run) {
        return cancelling.contains(run);
    }

    boolean isExecuting(String run) {
        return process.up && executing.contains(run);
    }

    private void register() {
        Map<String, Object> body = new LinkedHashMap<>(registration);
        if (takesTasks()) {
            body.put("tasks", true);
        }
        repeat(Kind.REGISTER, body, registered -> poll());
    }

    private void poll() {
        Map<String, Object> poll = Map.of("slots", draining ? 0 : SLOTS, "running", held, "cancelling", cancelling);
        send(Kind.POLL, poll, outcome -> {
            if (outcome instanceof Outcome.NotRegistered) {
                register();
            } else if (outcome instanceof Outcome.Reply) {
                texts(body(outcome), "cancel").stream().filter(held::contains).forEach(cancelling::add);
                List<Map<String, Object>> offers = objects(body(outcome), "offers");
                Runnable goOn = () -> {
                    claim(offers);
                    poll();
                };
                if (stallsAt(offers)) {
                    process.later(simulation.millis(200, 8_000), goOn);
                } else {
                    goOn.run();
                }
            } else {
                process.later(simulation.millis(100, 2_000), this::poll);
            }
        });
    }

    /** Tasks are otherwise claimed too soon for anything to happen while they are on offer. */
    private boolean stallsAt(List<Map<String, Object>> offers) {
        return cluster.network.faulty
                && offers.stream().anyMatch(offer -> Json.text(offer, "id").startsWith(TaskWorkload.OWN_JOB.value()))
                && simulation.oneIn(2);
    }

    private void claim(List<Map<String, Object>> offers) {
        List<String> runs = offers.stream()
                .peek(offer -> checker.offered(Json.text(offer, "method"), registration))
                .map(offer -> Json.text(offer, "id"))
                .filter(id -> !draining && held.add(id))
                .toList();
        if (runs.isEmpty()) {
            return;
        }
        boolean trustsOffers = cluster.sabotage == Sabotage.OFFER;
        repeat(Kind.CLAIM, Map.of("token", "token-00" + cluster.uid(), "runs", runs), answer -> {
            if (!trustsOffers) {
                texts(answer, "refused").stream()
                        .filter(run -> !started.contains(run))
                        .forEach(held::remove);
                objects(answer, "granted").forEach(this::start);
            }
        });
        if (trustsOffers) {
            runs.forEach(run -> start(run, Map.of(), ""));
        }
    }

    /** One pod has an older library, which knows neither tasks nor refills. */
    private boolean takesTasks() {
        return !process.name.equals("pod0");
    }

    private String payload(Map<String, Object> grant) {
        return Optional.ofNullable(grant.get("task"))
                .filter(any -> takesTasks())
                .map(task -> Json.text(Json.object(task), "payload"))
                .filter(json -> !json.equals("null"))
                .orElse("");
    }

    private void start(Map<String, Object> grant) {
        start(Json.text(grant, "id"), Map.of(InputChecker.INSTANT, Json.text(grant, "scheduled_at")), payload(grant));
    }

    private void start(String run, Map<String, String> result, String payload) {
        held.add(run);
        started.add(run);
        checker.started(run, process.name, payload);
        executing.add(run);
        Duration takes = simulation.oneIn(12) ? simulation.millis(20_000, 90_000) : simulation.millis(0, 2_000);
        process.later(takes.plus(process.runsTake), () -> {
            executing.remove(run);
            String failed = cluster.jobsFail && simulation.oneIn(6) ? "failed" : "success";
            String state = cancelling.contains(run) ? "cancelled" : failed;
            checker.ended(run, state);
            report(run, state, result);
        });
    }

    private void report(String run, String state, Map<String, String> result) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("reports", List.of(Map.of("id", run, "state", state, "result", result)));
        boolean refills = takesTasks() && !refilling && !draining && cluster.sabotage != Sabotage.OFFER;
        if (refills) {
            refilling = true;
            body.putAll(Map.of("token", refillToken, "refill", 1));
        }
        repeat(Kind.REPORT, body, answer -> {
            if (refills) {
                refilling = false;
                refillToken = Json.text(answer, "next_token");
                cluster.history.saw(
                        Situation.REFILL, !objects(answer, "granted").isEmpty());
                objects(answer, "granted").forEach(this::start);
            }
            if (texts(answer, "done").contains(run)) {
                checker.done(run);
                held.remove(run);
                started.remove(run);
                cancelling.remove(run);
            } else {
                process.later(Duration.ofSeconds(1), () -> report(run, state, result));
            }
        });
    }

    /** Sends the same request until it has a reply. */
    private void repeat(Kind kind, Map<String, Object> sent, Consumer<Map<String, Object>> then) {
        send(kind, sent, outcome -> {
            if (outcome instanceof Outcome.Reply) {
                then.accept(body(outcome));
            } else {
                process.later(simulation.millis(100, 2_000), () -> repeat(kind, sent, then));
            }
        });
    }

    /** Passes on one outcome, unless the process dies first. */
    private void send(Kind kind, Map<String, Object> sent, Consumer<Outcome> then) {
        WorkerRequest work = WorkerRequest.parse(kind, APP, process.name, Json.readObject(Json.write(sent)));
        Request request = Request.system(cluster.uid(), false);
        long mine = life;
        boolean[] answered = {false};
        Consumer<Outcome> once = outcome -> {
            if (!answered[0] && mine == life) {
                answered[0] = true;
                then.accept(outcome);
            }
        };
        cluster.ask(
                now -> new Event.Work(now, request, work),
                outcome -> process.later(Duration.ZERO, () -> once.accept(outcome)));
        // A server that is down refuses the connection at once; most other requests are answered within 10 s.
        Duration limit = kind == Kind.POLL ? TIME_LIMIT : simulation.millis(500, 10_000);
        process.later(limit, () -> once.accept(new Outcome.Unavailable(request.id(), "no response")));
    }
}
