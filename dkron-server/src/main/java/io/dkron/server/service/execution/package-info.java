/** Reading, starting and cancelling executions. */
package io.dkron.server.service.execution;
