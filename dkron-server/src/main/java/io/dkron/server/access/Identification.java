package io.dkron.server.access;

import io.dkron.core.access.Account;
import io.dkron.core.access.Caller;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** Who sent a request, as far as that is known. */
public sealed interface Identification {
    /**
     * The caller is known.
     *
     * @param shown the user, token or session that it has shown
     * @param secretHash of that account, which tells it from a later one of the same name; empty if there is no account
     * @param until when the company's login, or an authority for certificates, stops to vouch for the caller; empty if this
     *     cluster does so itself
     */
    record Known(Caller caller, Account.Owner shown, String secretHash, Optional<Instant> until)
            implements Identification {
        public Known {
            Objects.requireNonNull(caller, "caller");
            Objects.requireNonNull(shown, "shown");
            Objects.requireNonNull(secretHash, "secretHash");
            Objects.requireNonNull(until, "until");
        }

        /** Somebody with an account. */
        public Known(Caller caller, Account shown) {
            this(caller, shown.id(), shown.secret(), Optional.empty());
        }

        /** Somebody from the company's login, or with a certificate. */
        public Known(Caller caller, Account.Owner shown, Instant until) {
            this(caller, shown, "", Optional.of(until));
        }

        /** How the caller has proved it: {@code password}, {@code token}, {@code dashboard} or {@code certificate}. */
        public String login() {
            return switch (shown.kind()) {
                case SESSION -> "dashboard";
                case TOKEN -> "token";
                case USER ->
                    until.isEmpty() ? "password" : ClientCertificates.isName(shown.name()) ? "certificate" : "token";
            };
        }
    }

    /** Access is not controlled: anybody may do everything. */
    record Anybody() implements Identification {}

    /** The caller is not known. @param reason what to do, for a person */
    record Unknown(String reason) implements Identification {
        public Unknown {
            Objects.requireNonNull(reason, "reason");
        }
    }

    /** The caller has proved who it is, and has no access. @param reason for a person */
    record Refused(String reason) implements Identification {
        public Refused {
            Objects.requireNonNull(reason, "reason");
        }
    }

    /** The company's login does not answer, so nobody can tell. @param reason for a person */
    record Unavailable(String reason) implements Identification {
        public Unavailable {
            Objects.requireNonNull(reason, "reason");
        }
    }

    /** The server has not read its accounts yet, or they are too old, so it cannot tell. @param reason for a person */
    record NotLoaded(String reason) implements Identification {
        public NotLoaded {
            Objects.requireNonNull(reason, "reason");
        }
    }

    /**
     * The server has not caught up with a leader since its start, so its accounts may be out of date.
     *
     * @param storeTrouble the cause, if that is its store
     */
    record NotCaughtUp(Optional<String> storeTrouble) implements Identification {}

    /** Too many wrong passwords came from there, or too many are being checked: try again after this time. */
    record Later(Duration pause) implements Identification {
        public Later {
            Objects.requireNonNull(pause, "pause");
        }
    }
}
