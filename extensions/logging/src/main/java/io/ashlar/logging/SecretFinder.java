package io.ashlar.logging;

import io.ashlar.logging.TextMasker.Secret;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Masks secrets in text that was printed from records and maps. It finds them in the objects, at
 * any depth, and then replaces their values in the text.
 *
 * <p>A record stays a string, because its own {@code toString()} may hide fields on purpose, and
 * because a log store rejects a field whose type has changed. Not thread-safe.
 */
final class SecretFinder {
  private final Secrets secrets;
  private final List<Secret> found = new ArrayList<>();
  private final Deque<Object> pending = new ArrayDeque<>();
  private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());

  private SecretFinder(Secrets secrets) {
    this.secrets = secrets;
  }

  /** Returns a text without the secrets in the value that it was printed from. */
  static String mask(String text, @Nullable Object source, Secrets secrets) {
    if (!hasParts(source)) {
      return text;
    }
    SecretFinder finder = new SecretFinder(secrets);
    finder.enqueue(source);
    while (!finder.pending.isEmpty()) {
      finder.search(finder.pending.pop());
    }
    return finder.found.isEmpty() ? text : TextMasker.mask(text, finder.found);
  }

  private static boolean hasParts(@Nullable Object value) {
    return value instanceof Record || isContainer(value);
  }

  private static boolean isContainer(@Nullable Object value) {
    return value instanceof Map
        || value instanceof Map.Entry
        || value instanceof Collection
        || value instanceof Optional
        || value instanceof Object[];
  }

  private void enqueue(@Nullable Object value) {
    boolean needsSearch =
        isContainer(value)
            || (value instanceof Record record && !secrets.fieldsToSearch(record).isEmpty());
    if (value != null && needsSearch && visited.add(value)) {
      pending.push(value);
    }
  }

  private void search(Object value) {
    if (value instanceof Record record) {
      searchRecord(record); // It prints its fields even if it is also a container.
    }
    switch (value) {
      case Map<?, ?> map -> map.forEach(this::searchField);
      case Collection<?> elements -> elements.forEach(this::enqueue);
      case Object[] elements -> Arrays.asList(elements).forEach(this::enqueue);
      case Optional<?> optional -> enqueue(optional.orElse(null));
      case Map.Entry<?, ?> entry -> searchField(entry.getKey(), entry.getValue());
      default -> {}
    }
  }

  private void searchRecord(Record record) {
    for (Field field : secrets.fieldsToSearch(record)) {
      try {
        searchField(field.getName(), field.get(record));
      } catch (IllegalAccessException closedModule) {
        if (secrets.isSecret(field.getName(), null) || mayHaveParts(field.getType())) {
          add(record.getClass().getSimpleName(), record);
          return;
        }
      }
    }
  }

  private static boolean mayHaveParts(Class<?> type) {
    return type.isRecord()
        || type == Optional.class
        || !(type.isEnum() || Modifier.isFinal(type.getModifiers()));
  }

  private void searchField(@Nullable Object key, @Nullable Object value) {
    enqueue(key);
    if (value != null && !hasParts(key) && secrets.isSecret(String.valueOf(key), value)) {
      add(String.valueOf(key), value);
    } else {
      enqueue(value);
    }
  }

  private void add(String key, Object value) {
    String text = String.valueOf(value);
    if (!text.isEmpty()) {
      found.add(new Secret(key, text));
    }
  }
}
