/** Expands pipeline files to ordinary jobs, and describes the files for editors. Does not use a server. */
package io.dkron.cli.pipeline;
