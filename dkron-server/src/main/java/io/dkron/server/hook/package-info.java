/** Receives webhooks: verifies them on any server, bounds their rate, and asks the leader for the run. */
package io.dkron.server.hook;
