/**
 * A worker in a CDI container. It uses only CDI Lite, so that Quarkus runs it too. Applications use the types of {@code
 * io.dkron.worker}, and none of these.
 */
package io.dkron.cdi;
