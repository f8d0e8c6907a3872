/** Whether a run starts, waits or is skipped, and the runs that wait. Where it runs is decided in {@code placement}. */
package io.dkron.core.engine.admission;
