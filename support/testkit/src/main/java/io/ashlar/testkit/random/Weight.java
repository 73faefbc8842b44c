package io.ashlar.testkit.random;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Sets how often {@link Choices#sample} returns an enum constant. Without it, the weight is 1. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Weight {
  /** {@return the frequency relative to the other constants, at least 1} */
  int value();
}
