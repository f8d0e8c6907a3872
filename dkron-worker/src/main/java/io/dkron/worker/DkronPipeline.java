package io.dkron.worker;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a pipeline whose steps are the {@link DkronJob} methods of this class. The step {@code find} of the pipeline {@code
 * tiles} is the job {@code tiles-find}, but steps name each other without that prefix. A step without parents runs first.
 *
 * <p>Defaults and placeholders work as in {@link DkronJob}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface DkronPipeline {
    /** The pipeline's name after the application's. */
    String name();

    /** As {@link DkronJob#schedule}. */
    String schedule() default "";

    /** The IANA zone of the schedule; by default the server's. */
    String timezone() default "";

    /** What happens to a run that is due while a chain run has not ended. A pipeline with tasks has {@link #parallel} instead. */
    Overlap overlap() default Overlap.QUEUE;

    /** Whether a scheduled run waits until the day before it is done. */
    boolean afterPrevious() default false;

    /** Whether the steps of a chain run share a {@linkplain JobRun#workspace folder}. */
    boolean workspace() default false;

    /** Whether it runs once for each task that {@link DkronTasks} schedules. Each of the next three elements implies that. */
    boolean tasks() default false;

    /** As {@link DkronTask#parallel}. */
    int parallel() default 0;

    /** As {@link DkronTask#rate}. */
    String rate() default "";

    /** As {@link DkronTask#remember}. */
    String remember() default "";

    /** What the pipeline does, for people. */
    String description() default "";

    /** As {@link DkronJob#fields}. */
    String fields() default "";
}
