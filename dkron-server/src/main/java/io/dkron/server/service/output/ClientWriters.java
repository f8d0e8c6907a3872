package io.dkron.server.service.output;

import java.util.concurrent.Executor;

/** Besides the thread of a request, only these threads may write to its client. */
public record ClientWriters(Executor threads) {}
