/**
 * The inputs and outputs of the engine, a state machine that makes all decisions about jobs and executions. An
 * {@link io.dkron.core.engine.Event} goes in and {@link io.dkron.core.engine.Effect}s come out; adapters perform these
 * and report the results as events. Clocks and random sources are arguments, and there are no threads, sockets or
 * files, so a simulation can run the engine through days of crashes in seconds.
 *
 * <p>Its packages, each of which uses only those before it: {@code commit}, {@code state}, {@code placement},
 * {@code notice}, {@code dispatch}, {@code run}, {@code admission}, {@code chain}, {@code backfill}, {@code task},
 * {@code firing}, {@code job}, {@code worker}, {@code request}, {@code leader}. {@code ArrowsIT} checks this order.
 */
package io.dkron.core.engine;
