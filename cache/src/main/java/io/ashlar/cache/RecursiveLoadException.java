package io.ashlar.cache;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Thrown when a load would deadlock: a loader requested a value whose load, in this thread or in
 * others, is itself waiting for that loader. Exactly one load of the cycle gets this exception,
 * namely the one that closed the cycle. The others continue, and see that load fail unless its
 * loader handles the exception. The message contains the text of every key in the cycle.
 */
public final class RecursiveLoadException extends CacheException {
  private static final long serialVersionUID = 1L;

  /** The keys. Not serialized, since keys need not be serializable. */
  @SuppressWarnings("serial")
  private final transient List<Object> cycle;

  /**
   * Creates the exception.
   *
   * @param cycle the keys, as {@link #cycle} returns them
   */
  public RecursiveLoadException(List<Object> cycle) {
    super(
        "cycle="
            + cycle.stream().map(MessageText::of).collect(Collectors.joining(" -> "))
            + ", a load waits for itself",
        null);
    this.cycle = List.copyOf(cycle);
  }

  /**
   * {@return the keys in the cycle, at least two keys, the first equal to the last; empty if this
   * exception was deserialized} The load of each key depends on the value of the next. The list
   * begins and ends with the key whose loader got the exception.
   */
  @SuppressWarnings("NullAway") // a transient field is null after deserialization
  public List<Object> cycle() {
    return cycle == null ? List.of() : cycle;
  }
}
