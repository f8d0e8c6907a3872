/**
 * The PEM format of certificates and keys. It is in the core because store connectors can load no other module. Callers
 * read the files and set up TLS.
 */
package io.dkron.core.pem;
