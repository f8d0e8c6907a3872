/** This server's view of jobs and unfinished executions, kept in memory from the commits. */
package io.dkron.server.service.model;
