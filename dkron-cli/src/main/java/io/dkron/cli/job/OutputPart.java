package io.dkron.cli.job;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import java.util.Arrays;
import java.util.Optional;

/**
 * The output of an execution so far, or its last lines.
 *
 * @param end the offset after it in the whole output
 * @param lost how many bytes before it were wanted too, but are no longer kept
 */
record OutputPart(byte[] bytes, long end, long lost) {
    private static final long FIRST_READ = 1 << 16;
    private static final int GROWTH = 8;

    /** A log can be far larger than its tail, so that is read in growing ranges. */
    static OutputPart read(ApiClient api, String job, String execution, Optional<Integer> lines) {
        Call call = Call.get(Call.job(job, "/executions/" + Call.encoded(execution) + "/output"))
                .with("Accept", "*/*");
        for (long size = FIRST_READ; ; size *= GROWTH) {
            Answer answer = lines.isPresent() ? lastBytes(api, call, size) : api.ask(call);
            byte[] body = answer.body();
            long cut = answer.header("Dkron-Output-Offset").map(Long::parseLong).orElse(0L);
            long length = answer.header("Content-Range")
                    .map(range -> Long.parseLong(range.substring(range.indexOf('/') + 1)))
                    .orElse((long) body.length);
            int start = lines.map(count -> startOfLast(body, count)).orElse(0);
            if (start > 0) {
                return new OutputPart(Arrays.copyOfRange(body, start, body.length), cut + length, 0);
            }
            if (body.length == length || size >= length) {
                return new OutputPart(body, cut + length, cut);
            }
        }
    }

    private static Answer lastBytes(ApiClient api, Call call, long size) {
        try {
            return api.ask(call.with("Range", "bytes=-" + size));
        } catch (ApiException e) {
            if (e.status() != 416) {
                throw e;
            }
            return api.ask(call); // an empty output has no range
        }
    }

    private static int startOfLast(byte[] text, int lines) {
        int start = text.length;
        for (int found = 0; found < lines && start > 0; ) {
            start--;
            if (start > 0 && text[start - 1] == '\n') {
                found++;
            }
        }
        return start;
    }
}
