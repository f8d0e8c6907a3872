/** The node, its cluster and its store, as operators see them. */
package io.dkron.server.service.cluster;
