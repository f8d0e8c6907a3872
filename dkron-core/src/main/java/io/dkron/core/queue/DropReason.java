package io.dkron.core.queue;

import io.dkron.core.job.MissedFirings;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** Why a run ended without starting. The names are stored and public, in the form of {@link #text}. */
public enum DropReason {
    OVERLAP("an earlier run has not ended, and the job forbids overlap"),
    INACTIVE("the job is disabled, or outside starts_at and expires_at"),
    SUSPENDED("the job is suspended"),
    QUARANTINED("the job is quarantined"),
    CORDONED("all nodes of the job are cordoned"),
    QUEUE_FULL("the queue is full"),
    NO_TARGET("no member matches the job"),
    RESULTS_TOO_LARGE("the results of its parents are too large"),
    CANCELLED("it was cancelled while it waited"),
    TIMED_OUT("it waited for longer than the job's queue_timeout"),
    SUPERSEDED("a newer run of the job took its place"),
    TAKEN_OVER("another run began the same work while its resume waited"),
    JOB_DISABLED("the job was disabled while it waited"),
    JOB_DELETED("the job was deleted while it waited"),
    ROLLBACK("the store went back in time, so it is unknown whether it ran"),
    MISSING_KEY("a result lacks a key that its condition needs"),
    CHAIN_TIMEOUT("its chain_timeout had passed"),
    RESULTS_DIFFER("the nodes of a parent wrote different results");

    private final String description;

    DropReason(String description) {
        this.description = description;
    }

    /** A reason of a later version counts as {@link #ROLLBACK}, which promises least. */
    public static DropReason named(String text) {
        return Arrays.stream(values())
                .filter(reason -> reason.text().equals(text))
                .findFirst()
                .orElse(ROLLBACK);
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String description() {
        return description;
    }

    /** Whether a repeated delivery may start the run: not if it may have run, nor after a newer one has replaced it. */
    public boolean allowsRedelivery() {
        return this != ROLLBACK && this != SUPERSEDED;
    }

    /** How it is listed with its job; empty if the job expects no runs, is gone, or has another run for it. */
    public Optional<MissedFirings.Reason> missedAs() {
        return switch (this) {
            case INACTIVE, JOB_DELETED, TAKEN_OVER -> Optional.empty();
            case OVERLAP, SUPERSEDED -> Optional.of(MissedFirings.Reason.FORBID);
            case CANCELLED, JOB_DISABLED -> Optional.of(MissedFirings.Reason.CANCELLED);
            case TIMED_OUT -> Optional.of(MissedFirings.Reason.QUEUE_TIMEOUT);
            case SUSPENDED -> Optional.of(MissedFirings.Reason.SUSPENDED);
            case QUARANTINED -> Optional.of(MissedFirings.Reason.QUARANTINED);
            case CORDONED -> Optional.of(MissedFirings.Reason.CORDONED);
            case QUEUE_FULL -> Optional.of(MissedFirings.Reason.QUEUE_FULL);
            case NO_TARGET -> Optional.of(MissedFirings.Reason.NO_TARGET);
            case RESULTS_TOO_LARGE -> Optional.of(MissedFirings.Reason.RESULTS_TOO_LARGE);
            case RESULTS_DIFFER -> Optional.of(MissedFirings.Reason.RESULTS_DIFFER);
            case MISSING_KEY -> Optional.of(MissedFirings.Reason.MISSING_KEY);
            case CHAIN_TIMEOUT -> Optional.of(MissedFirings.Reason.CHAIN_TIMEOUT);
            case ROLLBACK -> Optional.of(MissedFirings.Reason.ROLLBACK);
        };
    }
}
