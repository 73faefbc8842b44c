package io.ashlar.messaging.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Text files in the jar. */
public final class Resources {
  private Resources() {}

  public static String read(Class<?> neighbor, String file) {
    try (InputStream stream = neighbor.getResourceAsStream(file)) {
      return new String(requireNonNull(stream, file).readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(file, e);
    }
  }
}
