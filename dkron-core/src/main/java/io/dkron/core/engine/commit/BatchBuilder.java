package io.dkron.core.engine.commit;

import io.dkron.core.engine.Effect;
import io.dkron.core.engine.RemainingWork;
import io.dkron.core.engine.RemainingWorkJson;
import io.dkron.core.engine.RequestRecord;
import io.dkron.core.engine.RequestRecordJson;
import io.dkron.core.engine.WorkOwner;
import io.dkron.core.job.Job;
import io.dkron.core.store.Codec;
import io.dkron.core.store.Layout;
import io.dkron.core.store.Limits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Fills one batch with whole steps while they fit. Of a step that is too large for any batch, it takes as many parts as
 * fit. If the store has no limits, nothing is measured. For one use.
 */
final class BatchBuilder {
    private static final int OWN_KEYS = 4; // the fence, two buckets of requests, what is left to do
    private static final int OWN_BYTES = 4 << 10; // of these without requests and what is left

    private final Layout layout;
    private final Limits limits;
    private final Map<String, UnitOfWork.Write> writes = new LinkedHashMap<>();
    private final List<Effect> held = new ArrayList<>();
    private final List<RequestRecord> requests = new ArrayList<>();
    private final Set<Duration> lifetimes = new HashSet<>(); // of the requests; each needs a bucket
    private final Map<UnitOfWork.Write, byte[]> bytes = new IdentityHashMap<>();
    private final Function<UnitOfWork.Write, byte[]> encoding = this::encode;
    private Optional<byte[]> rest = Optional.empty();
    private boolean empty = true;
    private int weight;
    private Size size = new Size(0, 0, "[]".length());

    /** Numbers of keys, of bytes in keys and values, and of bytes in the list of requests. */
    private record Size(int keys, long bytes, long requests) {}

    BatchBuilder(Layout layout, Limits limits) {
        this.layout = layout;
        this.limits = limits;
    }

    boolean isEmpty() {
        return empty;
    }

    /** How many keys are written so far. */
    int size() {
        return writes.size();
    }

    /** About how many bytes are written so far. */
    int weight() {
        return weight;
    }

    /** Whether the unit prunes an execution that this batch writes. */
    boolean wouldHideResult(UnitOfWork unit) {
        for (Map.Entry<String, UnitOfWork.Write> each : unit.writes().entrySet()) {
            if (each.getValue() instanceof UnitOfWork.Delete delete
                    && delete.pruned()
                    && writes.containsKey(each.getKey())) {
                return true;
            }
        }
        return false;
    }

    /** Takes a whole step if there is room for it. */
    boolean take(List<UnitOfWork> step) {
        if (!fits(step, 0)) {
            return false;
        }
        add(step);
        return true;
    }

    /**
     * Takes as many parts of a large step as fit, but always the first. Nothing more fits then.
     *
     * @return how many parts
     */
    int takePart(List<UnitOfWork> step) {
        if (step.size() == 1) { // cannot happen, parts are made to fit; the store would refuse it
            add(step);
            return 1;
        }
        int taken = 1;
        byte[] left = left(step.get(0));
        while (taken < step.size() - 1) {
            byte[] then = left(step.get(taken));
            if (!fits(step.subList(0, taken + 1), then.length)) {
                break;
            }
            left = then;
            taken++;
        }
        add(step.subList(0, taken));
        rest = Optional.of(left);
        return taken;
    }

    /** Empty if the next leader can determine the remaining work without a record. */
    private static byte[] left(UnitOfWork unit) {
        List<RemainingWork> remaining = unit.rest().orElseThrow().get();
        return remaining.isEmpty() ? new byte[0] : RemainingWorkJson.CODEC.write(remaining);
    }

    private void add(List<UnitOfWork> units) {
        empty = false;
        size = sizeWith(units);
        for (UnitOfWork unit : units) {
            weight += unit.weight();
            merge(unit.writes(), writes);
            held.addAll(unit.held());
            requests.addAll(unit.requests());
            unit.requests().forEach(request -> lifetimes.add(RequestMemory.lifetime(request)));
        }
    }

    private static void merge(Map<String, UnitOfWork.Write> from, Map<String, UnitOfWork.Write> to) {
        from.forEach((key, write) -> {
            if (write instanceof UnitOfWork.Guard) {
                to.putIfAbsent(key, write);
            } else {
                to.put(key, write);
            }
        });
    }

    private boolean fits(List<UnitOfWork> more, int left) {
        if (limits.equals(Limits.NONE)) {
            return true;
        }
        Size all = sizeWith(more);
        Set<Duration> buckets = new HashSet<>(lifetimes);
        more.forEach(unit -> unit.requests().forEach(request -> buckets.add(RequestMemory.lifetime(request))));
        return all.keys() + OWN_KEYS + Math.max(0, buckets.size() - 2) <= limits.operations()
                && OWN_BYTES + left + all.requests() + all.bytes() <= limits.bytes()
                && all.requests() <= limits.value();
    }

    /** Measures only what these units change, so that filling a batch takes linear time. */
    private Size sizeWith(List<UnitOfWork> more) {
        if (limits.equals(Limits.NONE)) {
            return size;
        }
        int keys = size.keys();
        long sum = size.bytes();
        long asked = size.requests();
        Map<String, UnitOfWork.Write> changes = new HashMap<>();
        for (UnitOfWork unit : more) {
            merge(unit.writes(), changes);
            for (RequestRecord request : unit.requests()) {
                asked += RequestRecordJson.REQUESTS.write(List.of(request)).length - 1; // a comma for two brackets
            }
        }
        for (Map.Entry<String, UnitOfWork.Write> change : changes.entrySet()) {
            UnitOfWork.Write before = writes.get(change.getKey());
            if (before == null) {
                keys++;
                sum += change.getKey().getBytes(StandardCharsets.UTF_8).length + bytes(change.getValue()).length;
            } else if (!(change.getValue() instanceof UnitOfWork.Guard)) {
                sum += bytes(change.getValue()).length - bytes(before).length;
            }
        }
        return new Size(keys, sum, asked);
    }

    /** The value as it is stored; none for a delete. Written once, however often it is asked for. */
    byte[] bytes(UnitOfWork.Write write) {
        return bytes.computeIfAbsent(write, encoding);
    }

    private byte[] encode(UnitOfWork.Write write) {
        return switch (write) {
            case UnitOfWork.PutJob put -> {
                Codec<Job> codec = put.packed() ? layout.packedJobs() : layout.jobs();
                yield WorkOwner.of(put.job().name()).call(() -> codec.write(put.job()));
            }
            case UnitOfWork.PutExecution put ->
                WorkOwner.of(put.execution().job())
                        .call(() -> layout.executions().write(put.execution()));
            case UnitOfWork.PutLazily put -> put.bytes().get();
            case UnitOfWork.PutBytes put -> put.bytes();
            case UnitOfWork.DeleteJob _, UnitOfWork.Delete _, UnitOfWork.Guard _ -> new byte[0];
        };
    }

    Map<String, UnitOfWork.Write> writes() {
        return writes;
    }

    List<Effect> held() {
        return held;
    }

    List<RequestRecord> requests() {
        return requests;
    }

    /** What is left to do of the last step: no value if the step is complete, no bytes if nothing has to be stored. */
    Optional<byte[]> rest() {
        return rest;
    }
}
