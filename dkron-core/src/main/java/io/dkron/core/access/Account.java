package io.dkron.core.access;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * Somebody who has access.
 *
 * @param name unique among accounts of its kind; of a session its {@code secret}
 * @param grants what it may do; empty for a session whose owner has an account, since those of the owner count
 * @param secret what proves it: the salted hash of a password, the hash of a token
 * @param createdBy name of the account that created it
 * @param expires when it ends; empty for never
 * @param owner of a session: the account that logged in
 * @param lastUsed of a token: the hour in which it was last used, as far as the leader was told; empty for never
 */
public record Account(
        Kind kind,
        String name,
        List<Grant> grants,
        String secret,
        Instant created,
        String createdBy,
        Optional<Instant> expires,
        Optional<Owner> owner,
        Optional<Instant> lastUsed) {

    /** How an account proves itself. */
    public enum Kind {
        /** By name and password. */
        USER,
        /** By a random text that a program sends. */
        TOKEN,
        /** By the cookie that a login to the dashboard sets. */
        SESSION;

        /** The part of a key under which accounts of this kind stand. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A user or a token; also a user whom the company's login knows, and who has no account. */
    public record Owner(Kind kind, String name) {
        public Owner {
            Objects.requireNonNull(kind, "kind");
            Objects.requireNonNull(name, "name");
        }

        /** The name of its {@link Caller}, under which others see it. */
        public String callerName() {
            return kind == Kind.USER ? name : kind.text() + ":" + name;
        }
    }

    public Account {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(name, "name");
        grants = List.copyOf(grants);
        Objects.requireNonNull(secret, "secret");
        Objects.requireNonNull(created, "created");
        Objects.requireNonNull(createdBy, "createdBy");
        Objects.requireNonNull(expires, "expires");
        Objects.requireNonNull(owner, "owner");
        Objects.requireNonNull(lastUsed, "lastUsed");
    }

    /** One that was not used yet. */
    public Account(
            Kind kind,
            String name,
            List<Grant> grants,
            String secret,
            Instant created,
            String createdBy,
            Optional<Instant> expires,
            Optional<Owner> owner) {
        this(kind, name, grants, secret, created, createdBy, expires, owner, Optional.empty());
    }

    /** The same account, last used then. */
    public Account lastUsed(Optional<Instant> hour) {
        return new Account(kind, name, grants, secret, created, createdBy, expires, owner, hour);
    }

    /** The same account, ending then. */
    public Account expiring(Instant end) {
        return new Account(kind, name, grants, secret, created, createdBy, Optional.of(end), owner, lastUsed);
    }

    /** Whether its time is over. */
    public boolean expired(Instant now) {
        return expires.filter(end -> !now.isBefore(end)).isPresent();
    }

    /** Whether it may do everything at that time, and is no session. */
    public boolean administers(Instant now) {
        return kind != Kind.SESSION && !expired(now) && new Caller(name, grants).mayAlways(Role.ADMIN);
    }

    /** Name and kind, by which accounts are told apart. */
    public Owner id() {
        return new Owner(kind, name);
    }

    @Override
    public String toString() {
        return "Account[" + kind + " " + name + "]";
    }
}
