/** Pipelines, their chain runs and steps. */
package io.dkron.jaxrs.api.pipeline;
