package io.ashlar.kv.bucket;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.topology.StoredType;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of one type. Thread-safe.
 *
 * @param <T> the type
 */
public final class Encoding<T> {
  private static final StoredType BYTES = new StoredType("byte[]", 0, "");

  /** Null for arrays of bytes, which are stored as they are. */
  private final @Nullable Format<Object> format;

  private final StoredType stored;
  private final Map<StoredType, Decoder<Object>> decoders = new ConcurrentHashMap<>();

  /**
   * Creates the encoding of a type.
   *
   * @throws IllegalArgumentException if the codec does not support it
   */
  public Encoding(Type type, Codec codec) {
    format = type.equals(byte[].class) ? null : codec.format(type);
    stored =
        format == null ? BYTES : new StoredType(familyOf(type), codec.id(), Base64.getEncoder().encodeToString(format.description()));
  }

  private static String familyOf(Type type) {
    Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
    String name = raw instanceof Class<?> plain ? MethodType.methodType(plain).wrap().returnType().getTypeName() : "";
    return name.startsWith("java.") ? name : "a class of the application";
  }

  StoredType stored() {
    return stored;
  }

  /** Returns bytes that may be the caller's own array. */
  byte[] encode(T value) {
    return format == null ? (byte[]) value : format.encode(value);
  }

  /** Reads a value that was written as any version of the type. */
  @SuppressWarnings("unchecked") // the format is that of T
  T decode(ByteInput in, StoredType written) {
    if (format == null) {
      return (T) Arrays.copyOfRange(in.array(), in.position(), in.position() + in.remaining());
    }
    Decoder<Object> decoder =
        written.equals(stored)
            ? format
            : decoders.computeIfAbsent(written, type -> format.decoderOf(Base64.getDecoder().decode(type.description())));
    return (T) Fields.present(decoder.read(in));
  }
}
