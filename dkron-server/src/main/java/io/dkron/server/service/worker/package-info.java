/** Applications and their workers. */
package io.dkron.server.service.worker;
