/** Tasks and their backlog. */
package io.dkron.server.service.task;
