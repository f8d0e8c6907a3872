/** Schedules, starts, retries and expires tasks. They live in the store, of which the leader keeps only a window in memory. */
package io.dkron.core.engine.task;
