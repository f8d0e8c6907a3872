package io.dkron.jaxrs.problem;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The resource method starts work, so a misspelt query parameter must not be ignored. {@link KnownParametersFilter} refuses
 * all but these, {@code pretty} and {@code dry_run}.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface KnownParameters {
    String[] value() default {};
}
