package io.ashlar.kv;

import java.util.List;

/**
 * The concurrent values of a key, and the context for replacing them.
 *
 * @param values none if the key does not exist; several if writers have not seen each other's
 *     values
 * @param context what this read has seen
 * @param <V> the type of the values
 */
public record Versions<V>(List<V> values, Context context) {
  /** Copies the values. */
  public Versions {
    values = List.copyOf(values);
  }
}
