/** Runs an application's jobs in a test, without a server; begin with {@link io.dkron.worker.test.TestWorker}. */
package io.dkron.worker.test;
