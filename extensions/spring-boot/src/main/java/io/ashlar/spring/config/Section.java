package io.ashlar.spring.config;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * The properties with a common prefix. It applies values to builders, and names the property if a
 * builder rejects one.
 *
 * @param prefix for example {@code ashlar.guards.stock}
 */
public record Section(String prefix) {
  /**
   * {@return the section below this one}
   *
   * @param name its name
   */
  public Section child(String name) {
    return new Section(prefix + "." + name);
  }

  /**
   * Passes a value to a builder, unless it is not set.
   *
   * @param name the property's name within this section
   * @param value its value, or null
   * @param option the method of the builder
   * @param <T> the type of the value
   */
  public <T> void set(String name, @Nullable T value, Consumer<T> option) {
    if (value != null) {
      try {
        option.accept(value);
      } catch (IllegalArgumentException | ArithmeticException e) {
        throw invalid(name, value, String.valueOf(e.getMessage()));
      }
    }
  }

  /**
   * {@return an object made of several properties of this section}
   *
   * @param factory builds it
   * @param <T> its type
   */
  public <T> T build(Supplier<T> factory) {
    try {
      return factory.get();
    } catch (IllegalArgumentException | IllegalStateException | ArithmeticException e) {
      throw new IllegalArgumentException(prefix + " is invalid: " + e.getMessage(), e);
    }
  }

  /**
   * {@return the exception for an invalid value}
   *
   * @param name the property's name within this section
   * @param value its value, or null
   * @param reason what is wrong, and how to correct it
   */
  public RuntimeException invalid(String name, @Nullable Object value, String reason) {
    return new InvalidConfigurationPropertyValueException(prefix + "." + name, value, reason);
  }
}
