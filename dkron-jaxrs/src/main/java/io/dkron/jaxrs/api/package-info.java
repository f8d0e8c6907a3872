/**
 * The resources, in one package for each feature. The application is at {@code /}, and we do not use the container's features for
 * {@code /health/**}, {@code /metrics} and {@code /openapi}, so these are resources too.
 * {@code /health/live|ready|started} call the CDI beans annotated with {@code @Liveness}, {@code @Readiness} and
 * {@code @Startup}.
 */
package io.dkron.jaxrs.api;
