/** The way of a request to the leader, with its deadline. */
package io.dkron.server.service.route;
