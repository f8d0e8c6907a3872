package io.dkron.jaxrs.problem;

import io.dkron.core.backup.BackupException;

/** Maps failures of backups and restores to problems. Stateless. */
final class BackupProblems {
    private BackupProblems() {}

    static ApiProblem of(BackupException failure) {
        ProblemType type = switch (failure.reason()) {
            case INVALID_FILE -> ProblemType.INVALID_BACKUP;
            case NOT_EMPTY -> ProblemType.NOT_EMPTY;
            case MISSING_KEY -> ProblemType.MISSING_KEY;
            case TOO_LARGE -> ProblemType.TOO_LARGE;
            case NEEDS_UPGRADE -> ProblemType.NEEDS_UPGRADE;
            case BUSY -> ProblemType.BUSY;
            case NO_LEADER -> ProblemType.NO_LEADER;
            case UNAVAILABLE -> ProblemType.STORE_UNAVAILABLE;
            case ACCESS_REVOKED -> ProblemType.NOT_LOGGED_IN;
            case INTERRUPTED -> ProblemType.RESTORE_INTERRUPTED;
        };
        String message = failure.getMessage();
        return ApiProblem.of(
                type,
                Character.toUpperCase(message.charAt(0)) + message.substring(1) + (message.endsWith(".") ? "" : "."));
    }
}
