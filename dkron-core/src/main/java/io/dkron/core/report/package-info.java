/** The tallies of all jobs at the end of each day, and the reports that follow from them. */
package io.dkron.core.report;
