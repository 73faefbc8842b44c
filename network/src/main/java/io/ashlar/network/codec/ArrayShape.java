package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.lang.reflect.Array;
import org.jspecify.annotations.Nullable;

/** An array of anything but bytes: its length plus one, then the elements. */
final class ArrayShape extends Shape {
  private final Class<?> componentType;
  private final Shape component;

  ArrayShape(Class<?> componentType, Shape component) {
    this.componentType = componentType;
    this.component = component;
  }

  @Override
  public void write(@Nullable Object array, ByteOutput out) {
    if (array == null) {
      out.writeByte(0);
      return;
    }
    int length = Array.getLength(array);
    out.writeVarint(length + 1L);
    for (int i = 0; i < length; i++) {
      component.write(Array.get(array, i), out);
    }
  }

  @Override
  public @Nullable Object read(ByteInput in) {
    int length = in.readLength();
    if (length < 0) {
      return null;
    }
    Object array = Array.newInstance(componentType, length);
    for (int i = 0; i < length; i++) {
      Array.set(array, i, component.read(in));
    }
    return array;
  }
}
