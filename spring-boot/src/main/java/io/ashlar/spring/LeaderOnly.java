package io.ashlar.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@code Scheduled} method on one instance of the application: the leader of the group that
 * {@code ashlar.cluster} describes.
 *
 * <p>Each run is recorded in the replicated map before it begins, so the method runs at most once
 * per period, also across a change of the leader. A run is skipped while there is no leader. For a
 * fixed rate or delay, a new leader compares its clock with the recorded time, so the clocks of the
 * instances must roughly agree. The method must return {@code void} and be public.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface LeaderOnly {}
