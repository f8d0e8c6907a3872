import io.dkron.client.TaskRequest;
import io.dkron.worker.*;
import java.lang.reflect.Type;
import org.postgresql.ds.PGSimpleDataSource;

/** Compiles with each release that has the outbox. Schedules tasks with the prefix of its argument, and prints those it runs. */
public class OutboxWorker implements PayloadConverter {
    public String toJson(Object payload) {
        return payload.toString();
    }

    public Object fromJson(String json, Type type) {
        return Integer.valueOf(json);
    }

    public static void main(String[] arguments) {
        JobRegistry jobs = new JobRegistry(new OutboxWorker());
        jobs.addTask(JobDeclaration.named("ship").withRetries(1), Integer.class, (number, run) -> {
            if (number == 0 && run.attempt() == 1) {
                throw new IllegalStateException("the first attempt fails");
            }
            System.out.println("shipped " + run.taskKey().orElseThrow() + "=" + number);
        });
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setURL(System.getenv("DATABASE_URL"));
        DkronWorker.Builder settings = DkronWorker.fromEnvironment();
        DkronTasks tasks = DkronTasks.builder(settings, jobs).outbox(database).build();
        String prefix = arguments[0];
        for (int i = 0; i < 3; i++) {
            tasks.schedule("ship", TaskRequest.of(prefix + i).withPartition(prefix), i);
        }
        TaskRequest replaced = TaskRequest.of(prefix + "-replaced").withPartition(prefix);
        tasks.schedule("ship", replaced.withDelay(java.time.Duration.ofDays(1)), 3);
        tasks.schedule("ship", replaced.withReplace(), 4);
        tasks.schedule("ship", TaskRequest.of(prefix + "-cancelled").withDelay(java.time.Duration.ofDays(1)), 5);
        tasks.cancel("ship", prefix + "-cancelled");
        if (arguments.length > 1) {
            settings.start(jobs);
        }
    }
}
