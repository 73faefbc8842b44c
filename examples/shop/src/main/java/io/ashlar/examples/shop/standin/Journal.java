package io.ashlar.examples.shop.standin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A map that outlives its process, as a file with one JSON line for each change. Thread-safe. */
final class Journal<V> implements AutoCloseable {
  private static final JsonMapper JSON = JsonMapper.shared();

  private final Map<String, V> values = new LinkedHashMap<>();
  private final OutputStream file;

  Journal(Path path, Class<V> type) throws IOException {
    file = Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    for (String line : Files.readAllLines(path)) {
      JsonNode change = JSON.readTree(line);
      values.put(change.get(0).asString(), JSON.treeToValue(change.get(1), type));
    }
  }

  /** Replaces a value, which is null if it is absent, and returns the new one. */
  synchronized V update(String key, Function<@Nullable V, V> change) throws IOException {
    V next = change.apply(values.get(key));
    if (!next.equals(values.get(key))) {
      file.write((JSON.writeValueAsString(List.of(key, next)) + "\n").getBytes(UTF_8));
      values.put(key, next);
    }
    return next;
  }

  synchronized @Nullable V get(String key) {
    return values.get(key);
  }

  synchronized Map<String, V> snapshot() {
    return new LinkedHashMap<>(values);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
