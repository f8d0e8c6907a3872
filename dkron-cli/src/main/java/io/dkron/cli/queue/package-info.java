/** The commands for pools and for the runs that wait. */
package io.dkron.cli.queue;
