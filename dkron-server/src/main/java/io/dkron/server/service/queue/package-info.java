/** Queued runs, pools and the capacity of nodes. */
package io.dkron.server.service.queue;
