package io.ashlar.spring;

import java.util.Map;

/** A part of the health indicator {@code ashlar}, which includes all beans of this type. */
public interface HealthCheck {
  /** {@return the key under which the details appear} */
  String name();

  /** {@return the current state, as values that can be written as JSON} */
  Map<String, ?> healthDetails();

  /**
   * {@return false if this instance cannot do its work} Do not return false because another service
   * has failed, or all instances would be taken out of service together.
   */
  default boolean isUp() {
    return true;
  }
}
