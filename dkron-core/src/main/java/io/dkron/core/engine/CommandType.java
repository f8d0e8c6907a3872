package io.dkron.core.engine;

import io.dkron.core.access.Role;
import io.dkron.core.job.JobName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The declaration of one class of {@link Event.Command}: who may send it, what it changes, how it is remembered, and how
 * it travels to the leader. {@link CommandTypes} lists them all. Immutable.
 */
public final class CommandType<C extends Event.Command> {
    /**
     * The form of a command between servers: a JSON object. Id, caller and deadline of the request travel beside it.
     *
     * @param name identifies the type between servers, so it can never change
     * @param writer returns fields that {@link io.dkron.core.json.Json#write} accepts
     */
    public record Codec<C>(String name, Function<C, Map<String, Object>> writer, Reader<C> reader) {}

    /** Builds a command from its fields. It ignores fields that it does not know, and throws if one is wrong. */
    @FunctionalInterface
    public interface Reader<C> {
        C read(Instant now, Request request, Map<String, Object> fields);
    }

    private final Class<C> type;
    private final Function<C, Role> role;
    private final Optional<RequestRecord.Kind> recordKind;
    private final Optional<Function<C, JobName>> job;
    private final Optional<Function<C, Stream<ChangeTarget>>> changes;
    private final Optional<Function<C, Stream<ChangeTarget>>> dependencies;
    private final Optional<Codec<C>> codec;

    private CommandType(Builder<C> builder, Optional<Codec<C>> codec) {
        type = builder.type;
        role = builder.role;
        recordKind = builder.recordKind;
        job = builder.job;
        changes = builder.changes;
        dependencies = builder.dependencies;
        this.codec = codec;
    }

    /**
     * A command that is carried out once for each request id; a repetition is answered from its record (protocol P16).
     * Its handler must call {@code Replies.done}.
     */
    static <C extends Event.Command> Builder<C> once(Class<C> type, RequestRecord.Kind recordKind) {
        return new Builder<>(type, Optional.of(recordKind));
    }

    /** A command that is carried out again if it is repeated, which must then do no harm. */
    static <C extends Event.Command> Builder<C> repeatable(Class<C> type) {
        return new Builder<>(type, Optional.empty());
    }

    public Class<C> type() {
        return type;
    }

    /** The role that the caller needs: for the command's {@link #job} if it has one, else for all jobs. */
    public Role role(Event.Command command) {
        return role.apply(type.cast(command));
    }

    /** The kind of the record that answers a repetition; empty if the command is {@link #repeatable}. */
    public Optional<RequestRecord.Kind> recordKind() {
        return recordKind;
    }

    /** The job that the command is about; empty if it is about none, or about several. */
    public Optional<JobName> job(Event.Command command) {
        return job.map(of -> of.apply(type.cast(command)));
    }

    /** What the command changes beyond what its record's kind and job imply. All targets are of one kind. */
    public List<ChangeTarget> changes(Event.Command command) {
        return targets(changes, command).toList();
    }

    /**
     * What must be unchanged for the command to be carried out late. No value if the type declares neither changes nor
     * dependencies: such a command is never carried out late.
     */
    public Optional<List<ChangeTarget>> mustBeUnchanged(Event.Command command) {
        return changes.or(() -> dependencies)
                .map(declared -> Stream.concat(targets(changes, command), targets(dependencies, command))
                        .toList());
    }

    private Stream<ChangeTarget> targets(Optional<Function<C, Stream<ChangeTarget>>> declared, Event.Command command) {
        return declared.stream().flatMap(of -> of.apply(type.cast(command)));
    }

    /** Empty if the command has a protobuf message of its own. */
    public Optional<Codec<C>> codec() {
        return codec;
    }

    /** The parts of a declaration. Without {@link #needs}, only admins may send the command. */
    static final class Builder<C extends Event.Command> {
        private final Class<C> type;
        private final Optional<RequestRecord.Kind> recordKind;
        private Function<C, Role> role = command -> Role.ADMIN;
        private Optional<Function<C, JobName>> job = Optional.empty();
        private Optional<Function<C, Stream<ChangeTarget>>> changes = Optional.empty();
        private Optional<Function<C, Stream<ChangeTarget>>> dependencies = Optional.empty();

        private Builder(Class<C> type, Optional<RequestRecord.Kind> recordKind) {
            this.type = type;
            this.recordKind = recordKind;
        }

        Builder<C> needs(Role needed) {
            return needs(command -> needed);
        }

        Builder<C> needs(Function<C, Role> needed) {
            role = needed;
            return this;
        }

        Builder<C> forJob(Function<C, JobName> of) {
            job = Optional.of(of);
            return this;
        }

        /** Recorded with the command, so that a late command cannot undo it. */
        Builder<C> changes(Function<C, Stream<ChangeTarget>> targets) {
            changes = Optional.of(targets);
            return this;
        }

        /** If the command is late, it is refused after a change of these or of what it {@link #changes}. */
        Builder<C> dependsOn(Function<C, Stream<ChangeTarget>> targets) {
            dependencies = Optional.of(targets);
            return this;
        }

        /** Ends the declaration of a command that is forwarded in the generic message. */
        CommandType<C> sentAs(String name, Function<C, Map<String, Object>> writer, Reader<C> reader) {
            return new CommandType<>(this, Optional.of(new Codec<>(name, writer, reader)));
        }

        /** Ends the declaration of a command that older servers know by its own protobuf message. Not for new ones. */
        CommandType<C> sentInOwnMessage() {
            return new CommandType<>(this, Optional.empty());
        }
    }
}
