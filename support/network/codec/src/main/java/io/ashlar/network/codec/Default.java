package io.ashlar.network.codec;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the value to use when a field or parameter is missing because the data was written by
 * another version of the application. On an enum constant, it marks the fallback for unknown
 * constants.
 *
 * <pre>{@code
 * record Order(String item, @Default("1") int count, @Default List<String> notes) {}
 *
 * enum Status { NEW, PAID, @Default UNKNOWN }
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER})
public @interface Default {
  /**
   * {@return the default as text, for a number, boolean, string, enum or time} Without it, the
   * default is null, zero, false or empty, and a class whose initializer says otherwise is
   * rejected.
   */
  String[] value() default {};
}
