package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** An {@link Optional}, or one of its primitive variants: its value, or null if it is empty. */
final class OptionalShape extends Shape implements TypeModel.Adapter {
  private final Shape value;

  /** Both functions take and return null for "empty". */
  private final UnaryOperator<@Nullable Object> unwrap;

  private final Function<@Nullable Object, Object> wrap;

  private OptionalShape(
      Shape value,
      UnaryOperator<@Nullable Object> unwrap,
      Function<@Nullable Object, Object> wrap) {
    this.value = value;
    this.unwrap = unwrap;
    this.wrap = wrap;
  }

  static Shape of(Shape value) {
    return new OptionalShape(
        value,
        any -> any instanceof Optional<?> optional ? optional.orElse(null) : null,
        Optional::ofNullable);
  }

  /** Returns the shape of {@link OptionalInt} and its siblings, or null for other types. */
  static @Nullable Shape ofPrimitive(Class<?> type) {
    if (type == OptionalInt.class) {
      return new OptionalShape(
          box(Integer.class),
          any -> any instanceof OptionalInt some && some.isPresent() ? some.getAsInt() : null,
          any -> any instanceof Integer number ? OptionalInt.of(number) : OptionalInt.empty());
    }
    if (type == OptionalLong.class) {
      return new OptionalShape(
          box(Long.class),
          any -> any instanceof OptionalLong some && some.isPresent() ? some.getAsLong() : null,
          any -> any instanceof Long number ? OptionalLong.of(number) : OptionalLong.empty());
    }
    if (type == OptionalDouble.class) {
      return new OptionalShape(
          box(Double.class),
          any -> any instanceof OptionalDouble some && some.isPresent() ? some.getAsDouble() : null,
          any -> any instanceof Double number ? OptionalDouble.of(number) : OptionalDouble.empty());
    }
    return null;
  }

  private static Shape box(Class<?> type) {
    return Objects.requireNonNull(ScalarShape.of(type));
  }

  @Override
  public void write(@Nullable Object optional, ByteOutput out) {
    value.write(unwrap.apply(optional), out);
  }

  @Override
  public Object read(ByteInput in) {
    return wrap.apply(value.read(in));
  }

  @Override
  Object absent() {
    return wrap.apply(null);
  }

  @Override
  Object parse(String text) {
    return wrap.apply(value.parse(text));
  }

  @Override
  Shape onTheWire() {
    return value.onTheWire();
  }

  @Override
  Description.Outline outline() {
    return value.outline();
  }

  @Override
  Decoder<Object> resolve(Description writer, SchemaResolver resolution, String place) {
    Decoder<Object> values = resolution.of(value, writer, place);
    return in -> wrap.apply(values.read(in));
  }

  @Override
  public TypeModel substitute() {
    return value;
  }

  @Override
  public @Nullable Object toSubstitute(@Nullable Object declared) {
    return unwrap.apply(declared);
  }

  @Override
  public @Nullable Object fromSubstitute(@Nullable Object received) {
    return wrap.apply(received);
  }
}
