package io.dkron.cli.apply;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.Call;
import java.util.Optional;

/**
 * Identifies the state of a job that a response showed.
 *
 * @param uid tells it from a job that has its name and revision later
 */
record JobVersion(String etag, String uid) {
    private static final String UID = "Dkron-Job-Uid";

    static Optional<JobVersion> of(Answer answer) {
        return answer.header("ETag")
                .map(etag -> new JobVersion(etag, answer.header(UID).orElseThrow()));
    }

    /** The request, which the server then refuses if the job is in any other state. */
    Call guard(Call change) {
        return change.with("If-Match", etag).with(UID, uid);
    }
}
