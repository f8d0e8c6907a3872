/** Backfills: which past instants they cover, and how far they are. The engine runs them; see {@code engine.backfill}. */
package io.dkron.core.backfill;
