package io.dkron.worker;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a job that runs this method, each run on one instance of the application. The method returns
 * {@code void}, takes nothing or a {@link JobRun}, and is neither private nor static. An exception fails the attempt.
 * Before the {@code JobRun} it may take its {@linkplain #forEach item}, and then, as a step of a {@link DkronPipeline}, the payload
 * of the pipeline's task. Both are converted as in {@link DkronTask}.
 *
 * <p>An element that has its default is not declared, so people can set that field of the job. With Spring and CDI, texts
 * may contain {@code ${setting}} and {@code ${setting:default}}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface DkronJob {
    /** The job's name after the application's. By default that of the method: {@code send-mail} for {@code sendMail}. */
    String name() default "";

    /** Six cron fields, seconds first, or such as {@code @every 10m}; {@code -} for none. Without it and parents, run it by hand. */
    String schedule() default "";

    /** The IANA zone of the schedule; by default the server's. */
    String timezone() default "";

    /** Names of this application's jobs after whose success this one runs. */
    String[] after() default {};

    /** Further parents, each with its conditions. */
    DkronNeed[] needs() default {};

    /**
     * The values of its inherited parameters with which it follows its parents, each as {@code name=value}. A name that is
     * listed several times may have any of these values. {@code name!=value} excludes a value.
     */
    String[] when() default {};

    /**
     * Runs the method once for each item of a JSON array in a parent's result, written as {@code parent.key}. That job becomes a
     * parent.
     */
    String forEach() default "";

    /** With {@link #forEach}: how many items run at once, as {@link DkronTask#parallel}. */
    int parallel() default 0;

    /** With {@link #forEach}: the limit of starts, as {@link DkronTask#rate}. */
    String rate() default "";

    /** For a step of a {@link DkronPipeline}, in place of parents: it runs once at the end if any other step has failed. */
    boolean onFailure() default false;

    /** Whether a failure is tolerated: the followers go on, and the chain run can succeed. */
    boolean allowFailure() default false;

    /** The time after the start of its chain run by which it must have ended, such as {@code 4h}. */
    String chainTimeout() default "";

    /** What happens to a run that is due while another has not ended. */
    Overlap overlap() default Overlap.ALLOW;

    /** Pools of which each run takes one slot, named after the application's name: {@code db} for {@code billing-db}. */
    String[] pools() default {};

    /** Further attempts after a failure. */
    int retries() default 0;

    /** Whether an attempt runs again if its instance dies or shuts down. */
    OnLost onLost() default OnLost.WAIT;

    /** The time after which an attempt is interrupted, such as {@code 1h30m}. A method that gives up must throw. */
    String timeout() default "";

    /** What the job does, for people. */
    String description() default "";

    /** Further fields of the job as a JSON object, such as <code>{"exclude": ["holidays"]}</code>. */
    String fields() default "";
}
