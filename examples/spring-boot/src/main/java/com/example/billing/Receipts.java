package com.example.billing;

import io.dkron.worker.DkronJob;
import io.dkron.worker.DkronTask;
import io.dkron.worker.DkronTasks;
import io.dkron.worker.JobRun;
import io.dkron.worker.OnLost;
import java.time.Instant;
import org.springframework.stereotype.Component;

/** Five seconds after each batch of invoices, a task sends a receipt. */
@Component
class Receipts {
    record Receipt(String customer, int amount) {}

    private final DkronTasks tasks;

    Receipts(DkronTasks tasks) {
        this.tasks = tasks;
    }

    @DkronJob(after = "invoices")
    void collect(JobRun run) {
        tasks.schedule("receipt", "C-1001:" + run.id(), new Receipt("C-1001", 40), Instant.now().plusSeconds(5));
    }

    /** Safe to repeat, so another instance may take over if this one dies. */
    @DkronTask(retries = 2, onLost = OnLost.RETRY)
    void receipt(Receipt receipt, JobRun run) {
        run.output().println("thanked " + receipt.customer() + " for " + receipt.amount());
    }
}
