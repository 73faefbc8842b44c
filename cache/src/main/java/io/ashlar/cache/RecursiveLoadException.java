package io.ashlar.cache;

import java.util.List;

/**
 * Thrown when waiting would deadlock: a loader or a remapping function needs a key whose own loader
 * or function, in this thread or in another, is waiting for it. Exactly one thread of the cycle
 * detects it, namely the one that closed the cycle. If its loader lets this exception escape, the
 * callers of that load receive it too. The message omits the {@linkplain #cycle keys}, which may be
 * secrets.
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
    super("a load waits for itself; cycle() returns the keys that wait for each other", null);
    this.cycle = List.copyOf(cycle);
  }

  /**
   * {@return the keys in the cycle, at least two keys, the first equal to the last; empty if this
   * exception was deserialized} These are the keys that threads wait for; a key that a thread loads
   * on its way from one of them to the next is not listed. The list begins and ends with a key of
   * the thread that got the exception.
   */
  @SuppressWarnings("NullAway") // a transient field is null after deserialization
  public List<Object> cycle() {
    return cycle == null ? List.of() : cycle;
  }
}
