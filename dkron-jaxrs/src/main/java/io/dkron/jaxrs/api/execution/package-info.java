/** Executions and missed runs, of one job or of all. */
package io.dkron.jaxrs.api.execution;
