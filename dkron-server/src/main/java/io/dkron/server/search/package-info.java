/** Finds executions among those of many jobs. It reads through a function, and knows no store. */
package io.dkron.server.search;
