package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import org.jspecify.annotations.Nullable;

/** The parameters of a method, one after the other. The end of the message is their end. */
final class ParametersShape implements Format<@Nullable Object[]> {
  private static final @Nullable Object[] NONE = {};

  private final Shape[] shapes;

  ParametersShape(Shape[] shapes) {
    this.shapes = shapes;
  }

  @Override
  public void write(@Nullable Object @Nullable [] values, ByteOutput out) {
    if (values == null || values.length != shapes.length) {
      throw new CodecException("the method has " + shapes.length + " parameters");
    }
    for (int i = 0; i < shapes.length; i++) {
      shapes[i].write(values[i], out);
    }
  }

  @Override
  public @Nullable Object[] read(ByteInput in) {
    if (shapes.length == 0) {
      return NONE;
    }
    @Nullable Object[] values = new @Nullable Object[shapes.length];
    for (int i = 0; i < shapes.length; i++) {
      values[i] = shapes[i].readOrAbsent(in);
    }
    return values;
  }
}
