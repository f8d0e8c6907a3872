/** The worker protocol, spoken by hand and by real workers. */
package io.dkron.tests.workers;
