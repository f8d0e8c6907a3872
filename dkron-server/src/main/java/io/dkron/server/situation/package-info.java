/** Supplies {@link io.dkron.core.situation} with this server's copy of the store. */
package io.dkron.server.situation;
