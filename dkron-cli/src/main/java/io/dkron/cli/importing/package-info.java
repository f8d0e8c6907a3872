/** Makes job files of crontabs, and of expressions of Quartz and Spring. */
package io.dkron.cli.importing;
