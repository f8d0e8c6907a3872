/** Finds work that cannot go on, and keeps the alert {@code work_stalled}. It starts and ends no run. */
package io.dkron.core.engine.stall;
