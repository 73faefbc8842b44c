package io.ashlar.storage.log.codec;

import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.storage.log.StorageCodec;
import java.util.Objects;

/**
 * Implements {@link StorageCodec#recordValues}. This is the only class that needs the optional
 * module {@code network/codec}.
 *
 * <p>Each JSON value names its own fields. The compact format would be smaller, but it can be read
 * safely only with the description of the writer's type, which a store would have to keep through
 * every backup and repair.
 */
public final class RecordValueCodec<T> implements StorageCodec<T> {
  private final Class<T> type;
  private final Format<T> format;

  public RecordValueCodec(Class<T> type) {
    this.type = type;
    format = JsonCodec.ofDefaults().storageFormat(type);
  }

  @Override
  public byte[] encode(T value) {
    return format.encode(Objects.requireNonNull(value, "value"));
  }

  @Override
  public T decode(byte[] bytes) {
    return Objects.requireNonNull(format.decode(bytes), "the stored value is the JSON value null");
  }

  @Override
  public String toString() {
    return "StorageCodec.recordValues(" + type.getSimpleName() + ")";
  }
}
