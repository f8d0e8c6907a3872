/** The audit log and the revisions of jobs. */
package io.dkron.jaxrs.api.history;
