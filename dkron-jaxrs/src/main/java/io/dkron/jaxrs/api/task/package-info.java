/** Tasks: single future runs of a job with a key and a payload. */
package io.dkron.jaxrs.api.task;
