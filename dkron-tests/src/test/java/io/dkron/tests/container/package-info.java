/** The executor {@code docker} against a Podman service and a registry that the tests start. */
package io.dkron.tests.container;
