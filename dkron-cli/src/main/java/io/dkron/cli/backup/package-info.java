/** {@code dkron backup} and {@code dkron restore}: move whole backups between files and the API. */
package io.dkron.cli.backup;
