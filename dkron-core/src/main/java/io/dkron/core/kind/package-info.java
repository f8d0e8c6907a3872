/**
 * Stored kinds: how a family of keys is declared, and generic views of its records. The declarations themselves are
 * listed in {@code io.dkron.core.engine.StoredKinds}.
 */
package io.dkron.core.kind;
