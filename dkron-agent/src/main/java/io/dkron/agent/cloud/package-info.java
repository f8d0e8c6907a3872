/** Asks clouds, Kubernetes and DNS where the other members are, by their public APIs. */
package io.dkron.agent.cloud;
