/**
 * Runs methods of an application as jobs: declare them in a {@link io.dkron.worker.JobRegistry}, and start a {@link
 * io.dkron.worker.DkronWorker}. No method accepts or returns {@code null} unless it says so.
 */
package io.dkron.worker;
