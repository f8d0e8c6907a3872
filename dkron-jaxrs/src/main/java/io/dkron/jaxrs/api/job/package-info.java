/** Jobs: listing, saving, running and explaining them. */
package io.dkron.jaxrs.api.job;
