package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Accesses primitive arrays other than {@code byte[]} directly. {@link Array#get} and {@link
 * Array#set} are native calls, which take many times as long as encoding the element.
 */
final class PrimitiveArrays {
  private PrimitiveArrays() {}

  /** Writes the elements, each with the bytes that its {@link ScalarShape} gives it. */
  static void write(Object array, ByteOutput out) {
    switch (array) {
      case float[] floats -> out.writeFloats(floats);
      case long[] longs -> out.writeAllSigned(longs);
      case double[] doubles -> {
        for (double each : doubles) {
          FieldHandles.write(each, out);
        }
      }
      case int[] ints -> {
        for (int each : ints) {
          FieldHandles.write(each, out);
        }
      }
      case short[] shorts -> {
        for (short each : shorts) {
          out.writeSigned(each);
        }
      }
      case char[] chars -> {
        for (char each : chars) {
          out.writeVarint(each);
        }
      }
      default -> {
        for (boolean each : (boolean[]) array) {
          FieldHandles.write(each, out);
        }
      }
    }
  }

  /** Fills an array from bytes of its own type. */
  static void read(Object array, ByteInput in) {
    switch (array) {
      case float[] floats ->
          take(in, (long) Float.BYTES * floats.length).asFloatBuffer().get(floats);
      case double[] doubles ->
          take(in, (long) Double.BYTES * doubles.length).asDoubleBuffer().get(doubles);
      case long[] longs -> {
        for (int i = 0; i < longs.length; i++) {
          longs[i] = in.readSigned();
        }
      }
      case int[] ints -> {
        for (int i = 0; i < ints.length; i++) {
          ints[i] = ScalarShape.readInt(in);
        }
      }
      case short[] shorts -> {
        for (int i = 0; i < shorts.length; i++) {
          shorts[i] = ScalarShape.readShort(in);
        }
      }
      case char[] chars -> {
        for (int i = 0; i < chars.length; i++) {
          chars[i] = ScalarShape.readChar(in);
        }
      }
      default -> {
        boolean[] booleans = (boolean[]) array;
        for (int i = 0; i < booleans.length; i++) {
          booleans[i] = FieldHandles.readBoolean(in);
        }
      }
    }
  }

  private static ByteBuffer take(ByteInput in, long length) {
    int start = in.position();
    in.skip((int) Math.min(length, Integer.MAX_VALUE));
    return ByteBuffer.wrap(in.array(), start, in.position() - start);
  }

  static Object get(Object array, int index) {
    return switch (array) {
      case long[] longs -> longs[index];
      case int[] ints -> ints[index];
      case float[] floats -> floats[index];
      case double[] doubles -> doubles[index];
      case short[] shorts -> shorts[index];
      case char[] chars -> chars[index];
      default -> ((boolean[]) array)[index];
    };
  }

  static void set(Object array, int index, @Nullable Object element) {
    switch (array) {
      case long[] longs when element instanceof Long value -> longs[index] = value;
      case int[] ints when element instanceof Integer value -> ints[index] = value;
      case float[] floats when element instanceof Float value -> floats[index] = value;
      case double[] doubles when element instanceof Double value -> doubles[index] = value;
      case short[] shorts when element instanceof Short value -> shorts[index] = value;
      case char[] chars when element instanceof Character value -> chars[index] = value;
      case boolean[] booleans when element instanceof Boolean value -> booleans[index] = value;
      default -> Array.set(array, index, element); // widens the element, or rejects it
    }
  }
}
