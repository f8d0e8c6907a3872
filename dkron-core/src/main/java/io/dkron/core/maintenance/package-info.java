/** Cordons of nodes and suspensions of jobs as they are stored and shown. Their effects belong to the engine. */
package io.dkron.core.maintenance;
