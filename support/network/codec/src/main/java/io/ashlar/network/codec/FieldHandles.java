package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds the method handles that write and read the fields of a record or a bean.
 *
 * <p>The handles have the exact types of the fields, so numbers are not boxed on their way. The JIT
 * compiler inlines the parts of a combined handle as if they were code that was written for this
 * type.
 */
final class FieldHandles {
  static final MethodType WRITER =
      MethodType.methodType(void.class, Object.class, ByteOutput.class);
  static final MethodType READER = MethodType.methodType(Object.class, ByteInput.class);

  /** The types that have methods of their own below, with the names of their readers. */
  private static final Map<Class<?>, String> DIRECT_READERS =
      Map.of(
          int.class, "readInt",
          long.class, "readLong",
          double.class, "readDouble",
          boolean.class, "readBoolean",
          String.class, "readText");

  private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

  private FieldHandles() {}

  /** Returns a {@link #WRITER} of all fields. */
  static MethodHandle writer(List<MethodHandle> getters, List<Part> fields)
      throws ReflectiveOperationException {
    List<MethodHandle> writers = new ArrayList<>();
    for (int i = 0; i < getters.size(); i++) {
      Class<?> type = getters.get(i).type().returnType();
      Shape shape = fields.get(i).shape();
      MethodHandle write =
          isDirect(type, shape)
              ? LOOKUP.findStatic(FieldHandles.class, "write", WRITER.changeParameterType(0, type))
              : LOOKUP.bind(shape, "write", WRITER);
      MethodHandle get =
          getters.get(i).asType(MethodType.methodType(write.type().parameterType(0), Object.class));
      writers.add(MethodHandles.filterArguments(write, 0, get).asType(WRITER));
    }
    return inOrder(writers, WRITER);
  }

  /** Returns a handle that reads one field, and returns it with its exact type. */
  static MethodHandle reader(Class<?> type, Shape shape) throws ReflectiveOperationException {
    MethodType exact = READER.changeReturnType(type);
    return isDirect(type, shape)
        ? LOOKUP.findStatic(FieldHandles.class, DIRECT_READERS.get(type), exact)
        : LOOKUP.bind(shape, "read", READER).asType(exact);
  }

  private static boolean isDirect(Class<?> type, Shape shape) {
    return DIRECT_READERS.containsKey(type) && shape instanceof ScalarShape;
  }

  /** Joins steps as a balanced tree, because the compiler inlines only to a certain depth. */
  static MethodHandle inOrder(List<MethodHandle> steps, MethodType type) {
    if (steps.size() <= 1) {
      return steps.isEmpty() ? MethodHandles.empty(type) : steps.get(0);
    }
    int half = steps.size() / 2;
    return MethodHandles.foldArguments(
        inOrder(steps.subList(half, steps.size()), type), inOrder(steps.subList(0, half), type));
  }

  // The following are called by method handles.

  static void write(int value, ByteOutput out) {
    out.writeSigned(value);
  }

  static void write(long value, ByteOutput out) {
    out.writeSigned(value);
  }

  static void write(double value, ByteOutput out) {
    out.writeLong(Double.doubleToLongBits(value));
  }

  static void write(boolean value, ByteOutput out) {
    out.writeByte(value ? 1 : 0);
  }

  static void write(@Nullable String value, ByteOutput out) {
    out.writeExactText(value);
  }

  static int readInt(ByteInput in) {
    return ScalarShape.readInt(in);
  }

  static long readLong(ByteInput in) {
    return in.readSigned();
  }

  static double readDouble(ByteInput in) {
    return Double.longBitsToDouble(in.readLong());
  }

  static boolean readBoolean(ByteInput in) {
    return in.readByte() != 0;
  }

  static @Nullable String readText(ByteInput in) {
    return in.readText();
  }
}
