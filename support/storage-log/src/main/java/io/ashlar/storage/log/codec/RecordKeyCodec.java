package io.ashlar.storage.log.codec;

import static java.util.stream.Collectors.joining;

import io.ashlar.storage.log.StorageCodec;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link StorageCodec#recordKeys}: a key is the concatenation of its components, as in
 * the tuple layer of FoundationDB. {@link KeyComponentType} explains why that preserves the order.
 */
public final class RecordKeyCodec<R extends Record> implements StorageCodec<R> {
  /** A component. Its name includes the record's, for messages. */
  private record Component(String name, KeyComponentType type, Method accessor) {}

  private final Class<R> type;
  private final List<Component> components;
  private final Constructor<R> constructor;
  private final Meaning meaning;

  public RecordKeyCodec(Class<R> type) {
    this.type = type;
    RecordComponent[] declared = type.getRecordComponents();
    if (declared == null || declared.length == 0) {
      throw new IllegalArgumentException(
          type.getName() + " cannot be a key: it must be a record with at least one component");
    }
    components = Arrays.stream(declared).map(this::component).toList();
    try {
      constructor =
          type.getDeclaredConstructor(
              Arrays.stream(declared).map(RecordComponent::getType).toArray(Class<?>[]::new));
    } catch (NoSuchMethodException e) {
      throw new AssertionError("every record has a canonical constructor", e);
    }
    if (!constructor.trySetAccessible()) {
      throw new IllegalArgumentException(
          "%s is not accessible: add \"opens %s;\" to your module descriptor"
              .formatted(type.getName(), type.getPackageName()));
    }
    components.forEach(component -> component.accessor.setAccessible(true));
    meaning =
        Meaning.ofRecord(
            components.stream().map(Component::type).toList(),
            Arrays.stream(declared).map(RecordComponent::getName).toList());
  }

  Meaning meaning() {
    return meaning;
  }

  private Component component(RecordComponent declared) {
    String name = type.getSimpleName() + "." + declared.getName();
    KeyComponentType supported = KeyComponentType.of(declared.getType());
    if (supported == null) {
      throw new IllegalArgumentException(
          name
              + " has the type "
              + declared.getType().getSimpleName()
              + ", but a key component must be a boolean, int, long, double, String, byte[], UUID,"
              + " Instant or LocalDate");
    }
    return new Component(name, supported, declared.getAccessor());
  }

  @Override
  public byte[] encode(R key) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      for (Component component : components) {
        write(component, component.accessor.invoke(key), out);
      }
    } catch (ReflectiveOperationException e) {
      throw rethrown(e);
    }
    return out.toByteArray();
  }

  @Override
  public byte[] encodePrefix(Object... leading) {
    if (leading.length == 0 || leading.length > components.size()) {
      throw new IllegalArgumentException(
          "a prefix of %s must have from 1 to %d components, but has %d"
              .formatted(type.getSimpleName(), components.size(), leading.length));
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int index = 0; index < leading.length; index++) {
      write(components.get(index), leading[index], out);
    }
    return out.toByteArray();
  }

  private static void write(
      Component component, @Nullable Object value, ByteArrayOutputStream out) {
    if (value == null) {
      throw new NullPointerException("the key component " + component.name + " must not be null");
    }
    if (!component.type.accepts(value)) {
      throw new IllegalArgumentException(
          "%s has the type %s, but the prefix has a value of the type %s in its place"
              .formatted(
                  component.name,
                  component.accessor.getReturnType().getSimpleName(),
                  value.getClass().getSimpleName()));
    }
    component.type.write(value, out);
  }

  @Override
  public R decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    Object[] values = new Object[components.size()];
    for (int index = 0; index < values.length; index++) {
      values[index] = read(components.get(index), in, bytes);
    }
    if (in.hasRemaining()) {
      throw mismatch(bytes);
    }
    try {
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw rethrown(e);
    }
  }

  private Object read(Component component, ByteBuffer in, byte[] key) {
    try {
      Object value = component.type.read(in);
      if (value == null) {
        throw mismatch(key);
      }
      return value;
    } catch (BufferUnderflowException e) {
      throw mismatch(key);
    }
  }

  /** Compares whole keys, because the first component that fails is often not the changed one. */
  private IllegalArgumentException mismatch(byte[] stored) {
    List<KeyComponentType> found = KeyComponentType.typesOf(stored);
    String declared =
        components.stream()
            .map(component -> component.type.javaName() + " " + component.accessor.getName())
            .collect(joining(", "));
    String difference =
        found.isEmpty()
            ? "it is not a record key"
            : "it has the components (%s), but the record has (%s), so a component was added, removed, moved or given another type"
                .formatted(
                    found.stream().map(KeyComponentType::javaName).collect(joining(", ")),
                    declared);
    return new IllegalArgumentException(
        "the stored key was not written as this version of %s: %s"
            .formatted(type.getSimpleName(), difference));
  }

  /** Unwraps an exception that a record's constructor or accessor has thrown. */
  private static RuntimeException rethrown(ReflectiveOperationException failure) {
    Throwable cause = failure instanceof InvocationTargetException ? failure.getCause() : failure;
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof RuntimeException unchecked
        ? unchecked
        : new IllegalStateException(cause);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RecordKeyCodec<?> codec && type == codec.type;
  }

  @Override
  public int hashCode() {
    return type.hashCode();
  }

  @Override
  public String toString() {
    return "StorageCodec.recordKeys(" + type.getSimpleName() + ")";
  }
}
