/**
 * Connects a server to its container: gives it managed threads, the connection factory and the configuration, and
 * offers its services for injection. Decides nothing.
 */
package io.dkron.ejb;
