/** The shares of the heap that requests may use. */
package io.dkron.server.service.memory;
