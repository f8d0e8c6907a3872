package io.dkron.jaxrs.access;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Also called while the accounts are not read, for a caller that nobody could identify. It must reveal no more than the health routes then. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface OpenUntilLoaded {}
