package io.dkron.core.report;

import java.time.Instant;

/**
 * The runs that ended in one hour, and those that were due in it and missed. A run counts once, with all its nodes and attempts.
 *
 * @param at the start of the hour
 * @param complete false if the hour has no stored totals, so that only the last runs of each job are counted
 */
public record HourlyCount(Instant at, long succeeded, long failed, long cancelled, long missed, boolean complete) {}
