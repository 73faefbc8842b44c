package io.ashlar.network.codec;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Keeps the encoded name of a field, an enum constant or a variant of a sealed type after it was
 * renamed in Java. Stored values stay readable, and other versions of the application see no
 * change.
 *
 * <pre>{@code
 * record Patient(@StoredAs("allergy") Optional<String> allergies) {}
 *
 * @StoredAs("Add") record Deposit(long cents) implements Command {}
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.TYPE})
public @interface StoredAs {
  /** {@return the former name in Java, which for a variant is its simple class name} */
  String value();
}
