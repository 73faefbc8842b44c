package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import org.jspecify.annotations.Nullable;

/** An enum: the constant's place in the declaration plus one, or zero for null. */
final class EnumShape extends Shape {
  private final Class<?> type;
  private final Object[] constants;

  EnumShape(Class<?> type) {
    this.type = type;
    this.constants = type.getEnumConstants();
  }

  @Override
  @SuppressWarnings("EnumOrdinal") // the place is the format
  public void write(@Nullable Object value, ByteOutput out) {
    out.writeVarint(value == null ? 0 : ((Enum<?>) value).ordinal() + 1L);
  }

  @Override
  public @Nullable Object read(ByteInput in) {
    long place = in.readVarint() - 1;
    if (place < -1 || place >= constants.length) {
      throw new CodecException(
          "constant " + place + " of " + type.getSimpleName() + ", which has " + constants.length);
    }
    return place < 0 ? null : constants[(int) place];
  }
}
