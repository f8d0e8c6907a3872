/** Backups and restores, of jobs alone or of the whole store. */
package io.dkron.jaxrs.api.backup;
