/** The node and its cluster: health, metrics, members, Raft and the store. */
package io.dkron.jaxrs.api.cluster;
