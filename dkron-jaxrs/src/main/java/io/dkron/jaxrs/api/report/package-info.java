/** The overview, reports and statistics. */
package io.dkron.jaxrs.api.report;
