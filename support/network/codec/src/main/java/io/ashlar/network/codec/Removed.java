package io.ashlar.network.codec;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares that fields, enum constants or variants were removed on purpose, like {@code reserved}
 * in Protocol Buffers. Without it, the type looks like that of an older release, which may not
 * overwrite or apply a value that uses them. A field that never had a default needs no declaration.
 * A Raft member never applies a constant or a variant that it lacks, even a removed one.
 *
 * <pre>{@code
 * @Removed("fee")
 * record Withdraw(long cents) {}
 * }</pre>
 *
 * <p>Keep the annotation for as long as stored values, logs or snapshots may have these parts.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Removed {
  /** {@return the encoded names, none of which the type may still use} */
  String[] value();
}
