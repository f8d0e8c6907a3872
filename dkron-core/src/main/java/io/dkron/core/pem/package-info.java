/**
 * Certificates and keys in PEM format, and the TLS managers made of them. They are in the core because store connectors
 * can load no other module. Callers supply the access to files, and open the connections.
 */
package io.dkron.core.pem;
