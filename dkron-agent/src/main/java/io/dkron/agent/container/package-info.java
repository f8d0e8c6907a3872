/**
 * The executor {@code docker}: runs jobs as containers, through the Engine API of Docker or Podman on a Unix socket
 * (protocol P35). Only a node with {@code container-socket} loads this package.
 */
package io.dkron.agent.container;
