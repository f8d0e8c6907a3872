/** Commands that show the cluster through a server's API. */
package io.dkron.cli.cluster;
