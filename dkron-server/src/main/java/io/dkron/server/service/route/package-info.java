/** The way of a request to the leader, with its deadline and the check of features. */
package io.dkron.server.service.route;
