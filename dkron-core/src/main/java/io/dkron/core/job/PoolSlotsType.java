package io.dkron.core.job;

import io.dkron.core.json.JsonFields;
import io.dkron.core.json.JsonOut;
import io.dkron.core.json.Profile;
import io.dkron.core.problem.Problems;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** The type of the job field {@code pools}: a number of slots by the name of a pool. */
final class PoolSlotsType extends FieldType<SortedMap<String, Integer>> {
    private static final int MAX_POOLS = 10;
    private static final ValueSchema SLOTS =
            ValueSchema.of(ValueSchema.Type.INTEGER).format("int32").limit("minimum", 1);

    PoolSlotsType() {
        super(ValueSchema.mapOf(SLOTS).format("pools").limit("maxProperties", MAX_POOLS), Collections.emptySortedMap());
    }

    @Override
    SortedMap<String, Integer> read(Input in, String name, SortedMap<String, Integer> fallback) {
        SortedMap<String, Integer> pools = new TreeMap<>();
        in.fields().object(name).ifPresent(object -> {
            JsonFields slots = new JsonFields(object, object.keySet(), in.prefix() + name + ".", in.invalid());
            object.keySet().stream()
                    .filter(slots::has)
                    .forEach(pool -> pools.put(pool, (int) slots.integer(pool, 1, Integer.MAX_VALUE, 1)));
        });
        return pools;
    }

    @Override
    void check(String name, SortedMap<String, Integer> value, Problems problems) {
        problems.unless(value.size() <= MAX_POOLS, name, "must name at most " + MAX_POOLS + " pools");
    }

    @Override
    void write(JsonOut json, SortedMap<String, Integer> value, Profile profile) {
        if (value.isEmpty()) {
            json.nothing();
            return;
        }
        json.startObject();
        value.forEach((pool, slots) -> json.number(pool, (long) slots));
        json.endObject();
    }

    @Override
    long footprint(SortedMap<String, Integer> value) {
        return Footprint.MAP
                + value.keySet().stream()
                        .mapToLong(pool -> Footprint.ENTRY + Footprint.text(pool))
                        .sum();
    }

    @Override
    SortedMap<String, Integer> intern(SortedMap<String, Integer> value) {
        return Interner.value(Collections.unmodifiableSortedMap(new TreeMap<>(value)));
    }
}
