/** The stored outcomes of work, and their keys. What they mean is decided in {@code core.verdict}. */
package io.dkron.core.outcome;
