/**
 * Instants and durations as text, for the API and the store: RFC 3339 and Go's durations. No clock and no time zones.
 */
package io.dkron.core.time;
