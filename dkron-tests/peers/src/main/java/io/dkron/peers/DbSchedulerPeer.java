package io.dkron.peers;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.SchedulableInstance;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.github.kagkarlsson.scheduler.task.helper.CustomTask;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.IntStream;

/** db-scheduler, set as its README and its notes on performance recommend for many executions a second. */
final class DbSchedulerPeer implements Peer {
    private static final int THREADS = 20;
    private static final String TABLE = """
            create table scheduled_tasks (
                task_name text, task_instance text, task_data bytea, execution_time timestamptz not null,
                picked boolean not null, picked_by text, last_success timestamptz, last_failure timestamptz,
                consecutive_failures int, last_heartbeat timestamptz, version bigint not null, priority smallint,
                primary key (task_name, task_instance));
            create index on scheduled_tasks (execution_time);
            create index on scheduled_tasks (last_heartbeat)
            """;

    private final Database database;
    private final OneTimeTask<Void> once = Tasks.oneTime("once")
            .execute((task, context) ->
                    Runs.ran(context.getExecution().executionTime.toEpochMilli()));
    private final CustomTask<Void> every;
    private final Scheduler scheduler;
    private int stored;

    DbSchedulerPeer(String url) throws SQLException {
        database = new Database(url, THREADS);
        database.execute(TABLE);
        every = Tasks.custom("every", Void.class).execute((task, context) -> {
            Runs.ran(context.getExecution().executionTime.toEpochMilli());
            // Its cron schedule "* * * * * *" keeps the fraction of the second, so each period would grow by the poll's
            // delay.
            return (done, operations) -> operations.reschedule(done, secondAfter(done.getTimeDone()));
        });
        scheduler = Scheduler.create(database.source(), once, every)
                .threads(THREADS)
                // With 20 threads, its recommendation for machines of two cores.
                .pollUsingLockAndFetch(4.0, 20.0)
                // "The precision of db-scheduler is depending on the pollingInterval."
                .pollingInterval(Duration.ofMillis(100))
                .build();
        scheduler.start();
    }

    @Override
    public void pause() {
        scheduler.pause();
    }

    @Override
    public void resume() {
        scheduler.resume();
    }

    @Override
    public void once(int count, Instant due) {
        scheduler.scheduleBatch(
                IntStream.range(stored, stored + count).<TaskInstance<?>>mapToObj(i -> once.instance("" + i)), due);
        stored += count;
    }

    @Override
    public long open() throws SQLException {
        return database.count("select count(*) from scheduled_tasks where task_name = 'once'");
    }

    @Override
    public boolean everySecond(int first, int end) {
        Instant next = secondAfter(Instant.now());
        scheduler.scheduleBatch(IntStream.range(first, end)
                .<SchedulableInstance<?>>mapToObj(i -> SchedulableInstance.of(every.instance("" + i), next)));
        return true;
    }

    private static Instant secondAfter(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    }

    @Override
    public void close() {
        scheduler.stop();
        database.close();
    }
}
