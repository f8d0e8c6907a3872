/** Converts stored data of earlier releases to the present format (protocol P26). No other package converts records. */
package io.dkron.core.migration;
