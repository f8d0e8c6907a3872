package io.dkron.core.engine.request;

import io.dkron.core.engine.Event;
import io.dkron.core.engine.Outcome;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The handler of each type of command. A class that handles commands registers them itself. */
public final class CommandHandlers {
    private final Replies replies;
    private final Map<Class<?>, BiConsumer<Event.Command, Instant>> byType = new HashMap<>();

    public CommandHandlers(Replies replies) {
        this.replies = replies;
    }

    <C extends Event.Command> void on(Class<C> type, Function<C, Outcome> handler) {
        onTimed(type, (command, now) -> handler.apply(command));
    }

    /** The handler also gets the present time, which is after the command's own if that is decided again. */
    <C extends Event.Command> void onTimed(Class<C> type, BiFunction<C, Instant, Outcome> handler) {
        onDeferred(type, (command, now) -> replies.answer(command, handler.apply(command, now)));
    }

    /** The handler must answer by itself, which it may do in a later step. */
    public <C extends Event.Command> void onDeferred(Class<C> type, BiConsumer<C, Instant> handler) {
        if (byType.put(type, (command, now) -> handler.accept(type.cast(command), now)) != null) {
            throw new IllegalStateException("two handlers for " + type);
        }
    }

    /** For a handler that has no access to {@link Replies}. */
    public void answer(Event.Command command, Outcome outcome) {
        replies.answer(command, outcome);
    }

    void handle(Event.Command command, Instant now) {
        BiConsumer<Event.Command, Instant> handler = byType.get(command.getClass());
        if (handler == null) {
            throw new IllegalArgumentException("no handler for " + command.getClass());
        }
        handler.accept(command, now);
    }
}
