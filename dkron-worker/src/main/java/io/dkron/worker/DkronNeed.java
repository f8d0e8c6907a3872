package io.dkron.worker;

import java.lang.annotation.Documented;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** A parent with conditions, for {@link DkronJob#needs}. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({})
public @interface DkronNeed {
    /** The name of one of this application's jobs, as in {@link DkronJob#after}. */
    String job();

    /** How its run must end: {@code success}, {@code failure} or {@code always}. */
    String on() default "success";

    /**
     * What its {@linkplain JobRun#result result} must contain, each as {@code key=value}. A key that is listed several times
     * may have any of these values. {@code key!=value} excludes a value. With another value this job is not needed, and
     * without the key it fails.
     */
    String[] when() default {};

    /** Whether this job also starts if the parent was not needed, as long as another one ran. */
    boolean optional() default false;
}
