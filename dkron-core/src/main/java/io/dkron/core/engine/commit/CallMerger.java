package io.dkron.core.engine.commit;

import io.dkron.core.cluster.Fence;
import io.dkron.core.engine.Effect;
import io.dkron.core.execution.RunKey;
import io.dkron.core.execution.RunOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Merges effects for the same member into one call. */
final class CallMerger {
    /** Of the variables in one call, so that it fits into a message however they are encoded. */
    private static final int MAX_CHARACTERS = 1 << 20;

    private CallMerger() {}

    /**
     * One call for each member: orders, then all else, then acknowledgements, in place of the first of each.
     *
     * @param deadline of the orders
     */
    static List<Effect> merged(List<Effect> held, Fence fence, Instant deadline) {
        Map<String, List<RunOrder>> orders = new LinkedHashMap<>();
        Map<String, List<RunKey>> acks = new LinkedHashMap<>();
        List<Effect> rest = new ArrayList<>();
        for (Effect effect : held) {
            switch (effect) {
                case Effect.Dispatch d ->
                    d.orders()
                            .forEach(o -> orders.computeIfAbsent(d.node(), n -> new ArrayList<>())
                                    .add(o.until(deadline)));
                case Effect.Acknowledge a ->
                    acks.computeIfAbsent(a.node(), n -> new ArrayList<>()).addAll(a.keys());
                default -> rest.add(effect);
            }
        }
        List<Effect> effects = new ArrayList<>();
        orders.forEach(
                (node, list) -> split(list).forEach(part -> effects.add(new Effect.Dispatch(fence, node, part))));
        effects.addAll(rest);
        acks.forEach((node, keys) -> effects.add(new Effect.Acknowledge(node, keys)));
        return effects;
    }

    private static List<List<RunOrder>> split(List<RunOrder> orders) {
        List<List<RunOrder>> parts = new ArrayList<>();
        int from = 0;
        int characters = 0;
        for (int i = 0; i < orders.size(); i++) {
            characters += orders.get(i).variables().size();
            if (characters >= MAX_CHARACTERS || i == orders.size() - 1) {
                parts.add(orders.subList(from, i + 1));
                from = i + 1;
                characters = 0;
            }
        }
        return parts;
    }
}
