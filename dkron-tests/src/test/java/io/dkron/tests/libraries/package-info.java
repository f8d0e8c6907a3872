/** The Java libraries as their users get them: as jars, in applications that Maven builds outside the checkout. */
package io.dkron.tests.libraries;
