package io.ashlar.kv;

import io.ashlar.kv.bucket.Encoding;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Objects;

/**
 * The type of keys or values, and its codec. Immutable.
 *
 * <pre>{@code
 * DataType<List<Order>> orders = new DataType<>() {};
 * DataType<Order> asJson = DataType.of(Order.class).with(JsonCodec.ofDefaults());
 * }</pre>
 *
 * @param <T> the type
 */
public class DataType<T> {
  private final Type type;
  private final Codec codec;

  /**
   * Captures the type argument of an anonymous subclass, with the compact codec.
   *
   * @throws IllegalArgumentException if the subclass has no type argument
   */
  protected DataType() {
    if (!(getClass().getGenericSuperclass() instanceof ParameterizedType parent)) {
      throw new IllegalArgumentException(
          "a DataType needs its type: new DataType<List<String>>() {}");
    }
    this.type = parent.getActualTypeArguments()[0];
    this.codec = CompactCodec.ofDefaults();
  }

  private DataType(Type type, Codec codec) {
    this.type = Objects.requireNonNull(type, "type");
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  /**
   * {@return the data type for a class, using the compact codec} A {@code byte[]} is stored as it
   * is.
   *
   * @param type a class without type parameters
   * @param <T> the class
   */
  public static <T> DataType<T> of(Class<T> type) {
    return new DataType<>(type, CompactCodec.ofDefaults());
  }

  /**
   * {@return this type with another codec}
   *
   * @param other the codec, which must encode equal keys to equal bytes. A bucket's codec cannot be
   *     changed later. For keys other than plain JDK classes, it must {@linkplain
   *     io.ashlar.network.codec.Format#description describe} the type
   */
  public final DataType<T> with(Codec other) {
    return new DataType<>(type, other);
  }

  final Encoding<T> encoding() {
    return new Encoding<>(type, codec);
  }

  @Override
  public final String toString() {
    return "DataType[" + type.getTypeName() + "]";
  }
}
