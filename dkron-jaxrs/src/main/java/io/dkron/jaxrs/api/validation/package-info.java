/** Warnings about valid jobs, and the responses of requests that only check a job. */
package io.dkron.jaxrs.api.validation;
