/** Backfills and their instants. */
package io.dkron.jaxrs.api.backfill;
