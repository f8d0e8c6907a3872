/** Pools and queued runs, as they are stored and shown. The engine's admission decides when a run starts. */
package io.dkron.core.queue;
