package io.ashlar.testkit.history;

/**
 * The specification of a map of strings with get, put, append, delete and compare-and-set,
 * partitioned by key. Every key begins as the empty string, which also stands for no value. A get
 * returns {@link Reply#value(Object)}, a failed compare-and-set returns {@link Reply#rejected}, and
 * all other operations return {@link Reply#done}.
 *
 * <p>Appends make histories easy to check, because a value shows which appends came before it and
 * in which order; the checker uses that. A value grows with each append, though, and the checker
 * keeps every value it has seen, up to a bound: spread a long history over many keys.
 */
public final class KeyValueModel implements Model<String, KeyValueModel.Input, Reply<String>> {

  /** Creates the specification. */
  public KeyValueModel() {}

  @Override
  public String initialState() {
    return "";
  }

  @Override
  public String next(String state, Input input) {
    return input.next(state);
  }

  @Override
  public Reply<String> output(String state, Input input) {
    return input.reply(state);
  }

  /** Returns one byte for each character, as the JVM stores Latin text. */
  @Override
  public long stateBytes(String state) {
    return state.length();
  }

  @Override
  public Object partition(Input input) {
    return input.key();
  }

  @Override
  public boolean isRead(Input input, Reply<String> output) {
    return input instanceof Get || output.equals(Reply.rejected());
  }

  @Override
  public boolean buildsOnState(Input input) {
    return input instanceof Get || input instanceof Append;
  }

  @Override
  public boolean mayLeadTo(String state, Reply<String> output) {
    String read = output.valueOrNull();
    return read == null || read.startsWith(state);
  }

  /** An operation on one key. */
  public sealed interface Input {
    /** {@return the key it concerns} */
    String key();

    /**
     * {@return the key's value after this operation}
     *
     * @param value the value before
     */
    String next(String value);

    /**
     * {@return the reply of this operation}
     *
     * @param value the value before
     */
    default Reply<String> reply(String value) {
      return Reply.done();
    }
  }

  /**
   * Reads a key's value.
   *
   * @param key the key
   */
  public record Get(String key) implements Input {
    @Override
    public String next(String value) {
      return value;
    }

    @Override
    public Reply<String> reply(String value) {
      return Reply.value(value);
    }

    @Override
    public String toString() {
      return "get(" + key + ")";
    }
  }

  /**
   * Replaces a key's value.
   *
   * @param key the key
   * @param value the new value
   */
  public record Put(String key, String value) implements Input {
    @Override
    public String next(String before) {
      return value;
    }

    @Override
    public String toString() {
      return "put(" + key + ", " + value + ")";
    }
  }

  /**
   * Appends to a key's value.
   *
   * @param key the key
   * @param suffix what to append
   */
  public record Append(String key, String suffix) implements Input {
    @Override
    public String next(String before) {
      return before.concat(suffix);
    }

    @Override
    public String toString() {
      return "append(" + key + ", " + suffix + ")";
    }
  }

  /**
   * Deletes a key's value.
   *
   * @param key the key
   */
  public record Delete(String key) implements Input {
    @Override
    public String next(String before) {
      return "";
    }

    @Override
    public String toString() {
      return "delete(" + key + ")";
    }
  }

  /**
   * Replaces a key's value if it is the expected one.
   *
   * @param key the key
   * @param expected the value it must have, empty for none
   * @param replacement the new value
   */
  public record CompareAndSet(String key, String expected, String replacement) implements Input {
    @Override
    public String next(String before) {
      return before.equals(expected) ? replacement : before;
    }

    @Override
    public Reply<String> reply(String before) {
      return Reply.doneIf(before.equals(expected));
    }

    @Override
    public String toString() {
      return "cas(" + key + ", " + expected + ", " + replacement + ")";
    }
  }
}
