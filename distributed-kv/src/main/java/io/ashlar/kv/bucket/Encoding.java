package io.ashlar.kv.bucket;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.topology.StoredType;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.LossCheck;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the keys or values of one type. Thread-safe.
 *
 * @param <T> the type
 */
public final class Encoding<T> {
  private static final StoredType BYTES =
      new StoredType("byte[]", /* codec= */ 0, /* description= */ "");

  /** Null for arrays of bytes, which are stored as they are. */
  private final @Nullable Format<Object> format;

  private final Type type;
  private final StoredType stored;
  private final StoredType storedWithDefaults;
  private final Map<StoredType, Decoder<Object>> decoders = new ConcurrentHashMap<>();

  /**
   * Creates the encoding of a type.
   *
   * @throws IllegalArgumentException if the codec does not support it
   */
  public Encoding(Type type, Codec codec) {
    this.type = type;
    format = type.equals(byte[].class) ? null : codec.format(type);
    stored = format == null ? BYTES : storedType(codec, format.description());
    storedWithDefaults =
        format == null ? BYTES : storedType(codec, format.descriptionWithDefaults());
  }

  private StoredType storedType(Codec codec, byte[] description) {
    return new StoredType(
        familyOf(type), codec.id(), Base64.getEncoder().encodeToString(description));
  }

  private static String familyOf(Type type) {
    Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
    String name =
        raw instanceof Class<?> plain
            ? MethodType.methodType(plain).wrap().returnType().getTypeName()
            : "";
    return name.startsWith("java.") ? name : "a class of the application";
  }

  /** Rejects a key type whose equal values can have different bytes, now or in a later release. */
  void requireStableKeys() {
    boolean isFixed = type instanceof Class<?> && stored.family().startsWith("java.");
    if (format != null && stored.description().isEmpty() && !isFixed) {
      throw new IllegalArgumentException(
          "the codec does not describe the key type %s, so a change of that type would hide all keys unnoticed: use CompactCodec or JsonCodec for the keys"
              .formatted(type.getTypeName()));
    }
    requireStableOrder(type, new HashSet<>());
  }

  private void requireStableOrder(Type part, Set<Type> seen) {
    if (seen.add(part)) {
      if (part instanceof Class<?> plain
          && (plain == Collection.class
              || Set.class.isAssignableFrom(plain)
              || Map.class.isAssignableFrom(plain))) {
        throw new IllegalArgumentException(
            "the key type %s contains a %s, whose order can differ between equal keys: use a sorted List"
                .formatted(type.getTypeName(), plain.getSimpleName()));
      }
      partsOf(part).forEach(next -> requireStableOrder(next, seen));
    }
  }

  private static Stream<? extends Type> partsOf(Type type) {
    if (type instanceof ParameterizedType generic) {
      return Stream.concat(
          Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()));
    } else if (type instanceof WildcardType wildcard) {
      return Stream.of(wildcard.getUpperBounds());
    } else if (!(type instanceof Class<?> plain)
        || plain.isEnum()
        || plain.getName().startsWith("java.")) {
      return Stream.of();
    } else {
      Stream<Type> fields =
          Stream.of(plain.getDeclaredFields())
              .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
              .map(Field::getGenericType);
      Stream<Type> relatives =
          Stream.<Type>of(plain.getComponentType(), plain.getGenericSuperclass())
              .filter(Objects::nonNull);
      return Stream.concat(
          Stream.concat(fields, relatives),
          plain.isSealed() ? Stream.of(plain.getPermittedSubclasses()) : Stream.of());
    }
  }

  /**
   * Rejects a key that would collide with others, because a codec writes a lone surrogate as {@code
   * ?}.
   */
  void requireFaithfulKey(T key, byte[] encoded) {
    for (int i = 0; format != null && i < encoded.length; i++) {
      if (encoded[i] == '?') {
        requireUnicode("the key", String.valueOf(key));
        return;
      }
    }
  }

  static void requireUnicode(String subject, String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))
          && !Character.isSupplementaryCodePoint(text.codePointAt(i++))) {
        throw new IllegalArgumentException(
            subject
                + " has half of a surrogate pair at index "
                + (i - 1)
                + ", which UTF-8 cannot store");
      }
    }
  }

  /** Returns the type as a bucket remembers it for keys, which have only one version. */
  StoredType stored() {
    return stored;
  }

  /** Returns the type as a bucket remembers it for values. */
  StoredType storedWithDefaults() {
    return storedWithDefaults;
  }

  /** Returns whether another version of the type can have parts that this one lacks. */
  boolean canLackParts() {
    return !storedWithDefaults.equals(stored);
  }

  /** Returns the check for the data that this type would lose from values of another version. */
  LossCheck lossCheck(StoredType written) {
    if (format == null || written.isMark()) {
      return LossCheck.NONE;
    }
    Base64.Decoder base64 = Base64.getDecoder();
    return LossCheck.of(
        format,
        base64.decode(written.description()),
        base64.decode(storedWithDefaults.description()));
  }

  /** Encodes a value. If the value is a byte array, the result is that same array. */
  byte[] encode(T value) {
    return format == null ? (byte[]) value : format.encode(value);
  }

  /**
   * Decodes a value that was written with the given version of the type. The result may refer to
   * the array, so the caller must not reuse it.
   */
  @SuppressWarnings("unchecked") // the format is that of T
  T decode(byte[] bytes, StoredType written) {
    if (format == null) {
      return (T) bytes;
    }
    Decoder<Object> decoder =
        written.equals(storedWithDefaults)
            ? format
            : decoders.computeIfAbsent(
                written,
                other -> format.decoderOf(Base64.getDecoder().decode(other.description())));
    return (T) Fields.present(decoder.decode(bytes));
  }
}
