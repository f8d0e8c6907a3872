/** Webhooks that start jobs, and their deliveries. */
package io.dkron.jaxrs.api.hook;
