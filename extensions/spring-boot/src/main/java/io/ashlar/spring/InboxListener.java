package io.ashlar.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method that handles the messages of a topic through an inbox. It returns nothing, and has
 * one parameter: the payload, or a {@code Message} of it. Methods with the same topic and group
 * share one inbox, which chooses among them by the message type.
 *
 * <p>The method runs in a transaction of the application's transaction manager, which also records
 * the message as done. Its writes therefore commit exactly once, unless it starts a transaction or
 * a thread of its own. It is configured by {@code ashlar.messaging.inboxes.GROUP}.
 *
 * <p>{@code @Transactional} may choose the isolation level. Annotations that cannot take effect
 * inside the inbox's transaction, such as {@code @Async}, make the application fail at startup.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface InboxListener {
  /** {@return the topic} It may contain property placeholders. */
  String topic();

  /** {@return the consumer group} It may contain property placeholders. */
  String group();

  /**
   * {@return the value of the {@code ce_type} header} By default, the payload class's type name.
   */
  String type() default "";
}
