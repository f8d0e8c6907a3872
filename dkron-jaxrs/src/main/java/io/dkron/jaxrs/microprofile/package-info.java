/**
 * MicroProfile Health and Metrics: the server's checks, its metrics in the container's registry, and the call of the
 * container's servlets for both. Checks no access itself. The checks are in this module since mpHealth would list those of
 * a shared library once for each web module.
 */
package io.dkron.jaxrs.microprofile;
