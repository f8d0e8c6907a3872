/** Queued runs, and the pools that they wait for. */
package io.dkron.jaxrs.api.queue;
