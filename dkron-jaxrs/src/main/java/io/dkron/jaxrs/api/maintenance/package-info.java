/** Cordons of nodes and suspensions of jobs. */
package io.dkron.jaxrs.api.maintenance;
