/** Warnings of what is about to run out. No clock and no files: the caller says what it has measured. */
package io.dkron.core.warning;
