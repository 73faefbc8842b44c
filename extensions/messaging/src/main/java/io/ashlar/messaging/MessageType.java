package io.ashlar.messaging;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Sets the type name that identifies a class in messages and tasks. Without this annotation, the
 * name is the fully qualified class name. Use it if each service has its own copy of the class, or
 * if the class may be renamed.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface MessageType {
  /** {@return the type name, such as {@code com.example.order.paid}} */
  String value();
}
