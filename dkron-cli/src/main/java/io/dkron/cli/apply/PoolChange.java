package io.dkron.cli.apply;

import io.dkron.cli.client.Answer;
import io.dkron.cli.client.ApiClient;
import io.dkron.cli.client.ApiException;
import io.dkron.cli.client.Call;
import io.dkron.cli.file.PoolSource;
import io.dkron.core.queue.Pool;
import java.util.List;
import java.util.Optional;

/**
 * The planned change of one pool.
 *
 * @param stored the pool on the server; empty if there is none
 * @param etag the revision that was compared; empty if there is none
 */
public record PoolChange(PoolSource source, Optional<Pool> stored, Optional<String> etag) {
    /** Compares the pools in files with those on the server. Changes nothing. */
    public static List<PoolChange> plan(ApiClient api, List<PoolSource> pools) {
        return pools.stream()
                .map(source -> {
                    Optional<Answer> found = read(api, path(source.pool()));
                    return new PoolChange(
                            source,
                            found.map(answer -> Pool.read(answer.body())),
                            found.flatMap(answer -> answer.header("ETag")));
                })
                .toList();
    }

    private static Optional<Answer> read(ApiClient api, String path) {
        try {
            return Optional.of(api.ask(Call.get(path)));
        } catch (ApiException e) {
            if (e.status() == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }

    static String path(Pool pool) {
        return "/v1/pools/" + Call.encoded(pool.name());
    }

    public Pool wanted() {
        return source.pool();
    }

    public Change.Kind kind() {
        return stored.map(now -> now.equals(wanted()) ? Change.Kind.KEEP : Change.Kind.UPDATE)
                .orElse(Change.Kind.CREATE);
    }

    /** Saves the pool, unless it has changed since the comparison. */
    Call call() {
        Call put = Call.put(path(wanted()), wanted().write());
        return etag.map(tag -> put.with("If-Match", tag)).orElse(put.with("If-None-Match", "*"));
    }
}
