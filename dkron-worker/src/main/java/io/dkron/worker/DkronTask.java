package io.dkron.worker;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a job whose tasks run this method; {@link DkronTasks} schedules them. The method returns {@code void}, and is
 * neither private nor static. It takes the payload, a {@link JobRun}, both in that order, or nothing. A {@link PayloadConverter}
 * converts the payload to the parameter's type; a task without one passes {@code null}. An exception fails the attempt.
 *
 * <p>Defaults and placeholders work as in {@link DkronJob}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface DkronTask {
    /** The job's name after the application's. By default that of the method: {@code send-mail} for {@code sendMail}. */
    String name() default "";

    /** How many tasks run at once in the whole cluster, up to 500; 0 for the server's default of 10. */
    int parallel() default 0;

    /** The limit of starts in the whole cluster, such as {@code 100/s}, {@code 30/m} or {@code 500/h}. */
    String rate() default "";

    /** How long the key of an ended task stays known, such as {@code 30d}; by default 24 hours. */
    String remember() default "";

    /** Pools of which each run takes one slot, named after the application's name: {@code db} for {@code billing-db}. */
    String[] pools() default {};

    /** Further attempts after a failure. */
    int retries() default 0;

    /** The delay before the first retry, such as {@code 30s}; by default a second. */
    String retryDelay() default "";

    /** The longest delay between attempts, such as {@code 1h}; by default a minute. It also limits {@link #retryDelay}. */
    String retryMaxDelay() default "";

    /** The factor by which each delay exceeds the one before, from 1; 0 for the server's default of 2. */
    double retryBackoff() default 0;

    /** Whether an attempt runs again if its instance dies or shuts down. */
    OnLost onLost() default OnLost.WAIT;

    /** The time after which an attempt is interrupted, such as {@code 1h30m}. A method that gives up must throw. */
    String timeout() default "";

    /** What the job does, for people. */
    String description() default "";

    /** Further fields of the job as a JSON object, such as <code>{"retry_jitter": 0}</code>. */
    String fields() default "";
}
