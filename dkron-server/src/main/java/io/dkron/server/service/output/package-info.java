/** The output of executions, on the nodes that hold it. */
package io.dkron.server.service.output;
