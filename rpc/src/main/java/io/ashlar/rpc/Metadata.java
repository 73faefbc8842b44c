package io.ashlar.rpc;

import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.call.CallLocals;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * String key-value pairs that are sent with a call, such as a token, a tenant or a criticality.
 *
 * <pre>{@code
 * Metadata metadata = Metadata.empty().with("tenant", "acme");
 * }</pre>
 *
 * <p>Reuse one instance where you can, because a connection encodes it only once for consecutive
 * calls. Immutable and thread-safe.
 */
public final class Metadata {
  /**
   * The maximum size of the encoded metadata. A server accepts less by default, see {@link
   * RpcServerBuilder#maxMetadataBytes}.
   */
  public static final int MAX_BYTES = 30 << 10;

  /** The maximum number of entries. */
  public static final int MAX_ENTRIES = 128;

  private static final String CRITICALITY = "criticality";
  private static final Criticality[] CLASSES = Criticality.values();
  private static final Metadata EMPTY = new Metadata(Map.of());
  private static final ThreadLocal<@Nullable Metadata> CURRENT = CallLocals.create();

  private final Map<String, String> entries;

  private Metadata(Map<String, String> entries) {
    this.entries = entries;
  }

  /**
   * Returns metadata without entries.
   *
   * @return the same object each time
   */
  public static Metadata empty() {
    return EMPTY;
  }

  /**
   * Returns metadata with the entries of a map.
   *
   * @param entries keys and values as for {@link #with(String, String)}; copied
   * @return new metadata
   * @throws IllegalArgumentException if a character is not allowed, or if the result exceeds {@link
   *     #MAX_BYTES} or {@link #MAX_ENTRIES}
   */
  public static Metadata of(Map<String, String> entries) {
    if (entries.size() > MAX_ENTRIES) {
      throw new IllegalArgumentException(
          "the metadata has " + entries.size() + " entries, the maximum is " + MAX_ENTRIES);
    }
    Map<String, String> copy = new LinkedHashMap<>(entries);
    ByteOutput encoded = new ByteOutput(64);
    copy.forEach((key, value) -> {
      if (!isKey(key)) {
        throw new IllegalArgumentException(
            "key=\"" + key + "\", must contain only a-z, 0-9, -, . and _");
      }
      if (value.chars().anyMatch(Character::isISOControl)) {
        throw new IllegalArgumentException("the value of " + key + " has a control character");
      }
      if (value.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
        throw new IllegalArgumentException(
            "the value of " + key + " has half of a surrogate pair, which UTF-8 cannot encode");
      }
      encoded.writeText(key);
      encoded.writeText(value);
    });
    if (encoded.size() > MAX_BYTES) {
      throw new IllegalArgumentException(
          "metadata size " + encoded.size() + " exceeds the maximum of " + MAX_BYTES + " bytes");
    }
    return new Metadata(Collections.unmodifiableMap(copy));
  }

  /**
   * Returns a copy with an additional entry.
   *
   * @param key lower-case letters, digits, hyphens, dots and underscores; replaces an entry with
   *     the same key
   * @param value text without control characters
   * @return new metadata
   * @throws IllegalArgumentException if a character is not allowed, or if the result exceeds {@link
   *     #MAX_BYTES} or {@link #MAX_ENTRIES}
   */
  public Metadata with(String key, String value) {
    Map<String, String> all = new LinkedHashMap<>(entries);
    all.put(key, value);
    return of(all);
  }

  /**
   * Returns a copy with the given criticality. An overloaded server with a {@linkplain
   * RpcServerBuilder#shedder load shedder} serves critical calls first. A handler's outgoing calls
   * inherit the criticality of the incoming call, unless they set their own.
   *
   * @param criticality replaces an earlier one
   * @return new metadata
   * @throws IllegalArgumentException if the result exceeds {@link #MAX_BYTES} or {@link
   *     #MAX_ENTRIES}
   */
  public Metadata with(Criticality criticality) {
    return with(CRITICALITY, criticality.name().toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the call's criticality.
   *
   * @return {@link Criticality#NORMAL} if there is none or an unknown one
   */
  public Criticality criticality() {
    String name = entries.get(CRITICALITY);
    for (Criticality each : CLASSES) {
      if (each.name().equalsIgnoreCase(name)) {
        return each;
      }
    }
    return Criticality.NORMAL;
  }

  private static boolean isKey(String key) {
    return !key.isEmpty()
        && key.chars()
            .allMatch(c ->
                (c >= 'a' && c <= 'z')
                    || (c >= '0' && c <= '9')
                    || c == '-'
                    || c == '.'
                    || c == '_');
  }

  /**
   * Returns a value.
   *
   * @param key the key
   * @return the value, or null if there is none
   */
  public @Nullable String get(String key) {
    return entries.get(Objects.requireNonNull(key, "key"));
  }

  /**
   * Returns all entries.
   *
   * @return an unmodifiable map in the order in which the keys were added
   */
  public Map<String, String> asMap() {
    return entries;
  }

  /**
   * Runs the given code, and attaches this metadata to the remote calls that it starts on the
   * current thread. Like a deadline, it follows a call that a guard moves to another thread.
   *
   * <pre>{@code
   * Item item = Metadata.empty().with("tenant", "acme").call(() -> stock.take("nut", 2));
   * }</pre>
   *
   * @param call the code
   * @param <T> the type of its result
   * @param <X> the type of its checked exceptions
   * @return its result
   * @throws X if it throws one
   */
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Metadata outer = CURRENT.get();
    CURRENT.set(outer == null ? this : outer.withAll(this));
    try {
      return call.call();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CallAbandonedException("the caller was interrupted", e);
    } finally {
      CURRENT.set(outer);
    }
  }

  /** {@return the metadata that enclosing calls of {@link #call} have attached to this thread} */
  public static Metadata current() {
    return Objects.requireNonNullElse(CURRENT.get(), EMPTY);
  }

  private Metadata withAll(Metadata added) {
    Map<String, String> all = new LinkedHashMap<>(entries);
    all.putAll(added.entries);
    return of(all);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Metadata metadata && entries.equals(metadata.entries);
  }

  @Override
  public int hashCode() {
    return entries.hashCode();
  }

  /** Returns the keys only, because values can be secret. */
  @Override
  public String toString() {
    return "Metadata" + entries.keySet();
  }
}
