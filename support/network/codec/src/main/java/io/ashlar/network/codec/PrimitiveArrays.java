package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Accesses the common kinds of primitive arrays directly. {@link Array#get} and {@link Array#set}
 * are native calls, which take many times as long as encoding the element.
 */
final class PrimitiveArrays {
  private PrimitiveArrays() {}

  /** Writes the elements, each with the bytes that its {@link ScalarShape} gives it. */
  static void write(Object array, Shape component, ByteOutput out) {
    if (array instanceof float[] floats) {
      out.writeFloats(floats);
    } else if (array instanceof long[] longs) {
      out.writeAllSigned(longs);
    } else if (array instanceof double[] doubles) {
      for (double each : doubles) {
        FieldHandles.write(each, out);
      }
    } else if (array instanceof int[] ints) {
      for (int each : ints) {
        FieldHandles.write(each, out);
      }
    } else {
      for (int i = 0, length = Array.getLength(array); i < length; i++) {
        component.write(get(array, i), out);
      }
    }
  }

  /** Fills an array from bytes of its own type, unless it is of a less common type. */
  static boolean tryRead(Object array, ByteInput in) {
    if (array instanceof float[] floats) {
      take(in, (long) Float.BYTES * floats.length).asFloatBuffer().get(floats);
    } else if (array instanceof double[] doubles) {
      take(in, (long) Double.BYTES * doubles.length).asDoubleBuffer().get(doubles);
    } else if (array instanceof long[] longs) {
      Arrays.setAll(longs, i -> in.readSigned());
    } else if (array instanceof int[] ints) {
      Arrays.setAll(ints, i -> ScalarShape.readInt(in));
    } else {
      return false;
    }
    return true;
  }

  private static ByteBuffer take(ByteInput in, long length) {
    int start = in.position();
    in.skip((int) Math.min(length, Integer.MAX_VALUE));
    return ByteBuffer.wrap(in.array(), start, in.position() - start);
  }

  static Object get(Object array, int index) {
    if (array instanceof long[] longs) {
      return longs[index];
    } else if (array instanceof int[] ints) {
      return ints[index];
    } else if (array instanceof float[] floats) {
      return floats[index];
    } else if (array instanceof double[] doubles) {
      return doubles[index];
    } else if (array instanceof short[] shorts) {
      return shorts[index];
    } else if (array instanceof char[] chars) {
      return chars[index];
    }
    return ((boolean[]) array)[index];
  }

  static void set(Object array, int index, @Nullable Object element) {
    if (array instanceof long[] longs && element instanceof Long value) {
      longs[index] = value;
    } else if (array instanceof int[] ints && element instanceof Integer value) {
      ints[index] = value;
    } else if (array instanceof float[] floats && element instanceof Float value) {
      floats[index] = value;
    } else if (array instanceof double[] doubles && element instanceof Double value) {
      doubles[index] = value;
    } else if (array instanceof short[] shorts && element instanceof Short value) {
      shorts[index] = value;
    } else if (array instanceof char[] chars && element instanceof Character value) {
      chars[index] = value;
    } else if (array instanceof boolean[] booleans && element instanceof Boolean value) {
      booleans[index] = value;
    } else {
      Array.set(array, index, element); // widens the element, or rejects it
    }
  }
}
