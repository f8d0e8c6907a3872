package io.dkron.cli.job;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import picocli.CommandLine;

/** Creates the commands for picocli. Those that use the API or standard input get their surroundings. */
public final class Commands implements CommandLine.IFactory {
    private final CommandLine.IFactory others = CommandLine.defaultFactory();
    private final Surroundings surroundings;

    public Commands(Surroundings surroundings) {
        this.surroundings = surroundings;
    }

    @Override
    public <K> K create(Class<K> type) throws Exception {
        if (!ApiCommand.class.isAssignableFrom(type) && type != RenderCommand.class) {
            return others.create(type);
        }
        Constructor<K> constructor = type.getDeclaredConstructor(Surroundings.class);
        try {
            return constructor.newInstance(surroundings);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("cannot create " + type.getName(), e.getCause());
        }
    }
}
