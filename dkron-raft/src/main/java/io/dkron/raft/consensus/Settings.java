package io.dkron.raft.consensus;

import java.time.Duration;

/**
 * The timeouts of a member, and its part in elections.
 *
 * @param silence how long a leader may be silent before it counts as lost, and how long a leader may get no answer from
 *     a majority before it steps down
 * @param patience how long to wait for the candidate that got this member's vote to announce that it won
 * @param polls whether this member starts elections by itself; it always does when it is asked to
 * @param eligibility which members may lead
 */
public record Settings(Duration silence, Duration patience, boolean polls, LeaderEligibility eligibility) {
    /** Five seconds and 400 ms, for a member that starts elections. */
    public static final Settings DEFAULT =
            new Settings(Duration.ofSeconds(5), Duration.ofMillis(400), true, LeaderEligibility.ALL);

    /** The same with that silence. */
    public Settings withSilence(Duration limit) {
        return new Settings(limit, patience, polls, eligibility);
    }

    /** The same with that patience. */
    public Settings withPatience(Duration limit) {
        return new Settings(silence, limit, polls, eligibility);
    }

    /** The same for a member that starts elections, or does not. */
    public Settings withPolls(boolean whether) {
        return new Settings(silence, patience, whether, eligibility);
    }

    /** The same with that rule for leaders. */
    public Settings withEligibility(LeaderEligibility rule) {
        return new Settings(silence, patience, polls, rule);
    }
}
