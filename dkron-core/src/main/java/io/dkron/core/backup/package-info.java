/**
 * Whole backups: the file format, and how its records get into a store. Works on streams and stores that the caller
 * provides; no files, no threads, no clock.
 */
package io.dkron.core.backup;
