package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Throwables;
import io.ashlar.conventions.LogCapture;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CacheExceptionTest {

  /** Keys need not be serializable, but what failed on one machine must be told on another. */
  @Test
  void keepsItsMessageButNotItsKeysWhenSerialized() throws Exception {
    Object key = new Object();

    CacheLoadException load = copy(new CacheLoadException(key, new IOException("down")));
    RecursiveLoadException circle = copy(new RecursiveLoadException(List.of(key, key)));

    assertThat(load).hasMessageContaining("down");
    assertThat(load.key()).isNull();
    assertThat(circle).hasMessageStartingWith("a load waits for itself");
    assertThat(circle.cycle()).isEmpty();
  }

  /** Keys can be credentials, so they must appear neither in messages nor in the log. */
  @Test
  void messagesAndLogsOmitKeys() {
    CacheLoader<String, Integer> failing =
        key -> {
          throw new IOException("down");
        };
    Cache<String, Integer> cache =
        Cache.builder().maximumSize(10).executor(Runnable::run).build(failing);
    try (LogCapture log = LogCapture.of(Cache.class)) {
      List<Throwable> failures =
          List.of(
              catchThrowable(() -> cache.get("secret")),
              catchThrowable(() ->
                  cache.getAll(
                      List.of("secret"), keys -> Map.of("secret", failing.load("secret")))),
              catchThrowable(() -> cache.get("secret", cache::get)),
              catchThrowable(() -> cache.refresh("secret").join()));

      assertThat(failures)
          .map(Throwables::getStackTraceAsString)
          .noneMatch(text -> text.contains("secret"));
      assertThat(log.messages()).isNotEmpty().noneMatch(text -> text.contains("secret"));
    }
  }

  @Test
  void reportsTheFailureEvenIfTheCausesToStringThrows() {
    class Mute extends Exception {
      private static final long serialVersionUID = 1L;

      @Override
      public String getMessage() {
        throw new IllegalStateException("no message");
      }
    }
    Exception failure = new Mute();
    Cache<String, Integer> cache = Cache.builder().maximumSize(10).build();

    assertThatThrownBy(() ->
            cache.get(
                "k",
                key -> {
                  throw failure;
                }))
        .isInstanceOf(CacheLoadException.class)
        .hasMessage("load failed: %s (its toString failed)", Mute.class.getName())
        .satisfies(e -> assertThat(e.getCause() == failure).isTrue());
  }

  @SuppressWarnings("unchecked")
  private static <E extends CacheException> E copy(E exception) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(exception);
    }
    try (ObjectInputStream in =
        new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
      return (E) in.readObject();
    }
  }
}
