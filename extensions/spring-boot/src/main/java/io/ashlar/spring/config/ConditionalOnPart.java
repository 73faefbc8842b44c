package io.ashlar.spring.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Conditional;

/** Applies a configuration only if the application has asked for a {@link Part}. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Conditional(PartCondition.class)
public @interface ConditionalOnPart {
  /**
   * {@return the parts, at least one of which must be active} If the list is empty, the condition
   * holds whenever the application mentions any part, even a disabled one.
   */
  Part[] value() default {};
}
