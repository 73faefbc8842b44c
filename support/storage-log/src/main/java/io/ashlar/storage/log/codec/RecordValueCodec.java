package io.ashlar.storage.log.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.network.codec.LossCheck;
import io.ashlar.storage.log.StorageCodec;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Implements {@link StorageCodec#recordValues}. This is the only class that needs the optional
 * module {@code network/codec}.
 *
 * <p>Each JSON value names its own fields. The compact format would be smaller, but it can be read
 * safely only with the description of the writer's type. A store keeps those too, but if a repair
 * loses them, the values must stay readable.
 */
public final class RecordValueCodec<T> implements StorageCodec<T> {
  private final Class<T> type;
  private final Format<T> format;

  /** The description of the type with its defaults, in Base64. Empty if it has none. */
  final String version;

  public RecordValueCodec(Class<T> type) {
    this.type = type;
    format = JsonCodec.ofDefaults().storageFormat(type);
    version = versionOf(format);
  }

  private static String versionOf(Format<?> format) {
    try {
      return Base64.getEncoder().encodeToString(format.descriptionWithDefaults());
    } catch (IllegalArgumentException tooLarge) {
      return ""; // The values describe themselves, so the type is still usable, without a check.
    }
  }

  /**
   * Returns the check that rejects a stored value if it has data of another version that this one
   * would lose. There is none if no value can have such data.
   *
   * @param name the tree or view, for the message
   */
  Optional<Consumer<byte[]>> overwriteCheck(String name, String otherVersion) {
    Base64.Decoder base64 = Base64.getDecoder();
    LossCheck losses = LossCheck.of(format, base64.decode(otherVersion), base64.decode(version));
    if (!losses.isNeeded()) {
      return Optional.empty();
    }
    return Optional.of(stored -> {
      String part = losses.lostPart(new ByteInput(stored, 0, stored.length));
      if (part != null) {
        throw new IllegalStateException(
            "a write to '%s' had no effect, because it would erase %s. To discard the value, delete its key first"
                .formatted(name, LossCheck.explain(part)));
      }
    });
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
