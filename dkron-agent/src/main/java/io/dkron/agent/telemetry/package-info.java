/** Sends traces, metrics and outputs to OpenTelemetry and statsd. A receiver that is away or slow delays no job. */
package io.dkron.agent.telemetry;
