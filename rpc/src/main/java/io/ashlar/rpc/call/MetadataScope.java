package io.ashlar.rpc.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.rpc.Metadata;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The metadata that the current thread adds to its calls, see {@link Metadata#call}. */
public final class MetadataScope {
  private static final ThreadLocal<@Nullable Metadata> CURRENT = new ThreadLocal<>();

  private MetadataScope() {}

  public static Metadata current() {
    return Objects.requireNonNullElse(CURRENT.get(), Metadata.empty());
  }

  /** Runs code that adds metadata to that of the scopes around it. */
  public static <T extends @Nullable Object, X extends Exception> T call(
      Metadata added, Call<T, X> call) throws X {
    Metadata outer = CURRENT.get();
    Map<String, String> all = new LinkedHashMap<>(current().asMap());
    all.putAll(added.asMap());
    CURRENT.set(outer == null ? added : Metadata.of(all));
    try {
      return call.call();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CallAbandonedException("the caller was interrupted", e);
    } finally {
      CURRENT.set(outer);
    }
  }
}
