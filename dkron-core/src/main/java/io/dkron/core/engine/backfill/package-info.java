/** Runs backfills: moves their cursors, and hands their instants to the admission. It chooses no node. */
package io.dkron.core.engine.backfill;
