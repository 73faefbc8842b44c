package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record.
 *
 * <p><b>Speed.</b> Accessors and readers are combined into method handles whose types are the exact
 * types of the components, so that numbers are not boxed on their way: one handle writes all
 * components, and one reads them and calls the constructor. The JIT compiler inlines the parts of
 * such a handle as if they were code that was written for this record.
 */
final class RecordShape extends StructShape {
  private static final MethodType WRITER =
      MethodType.methodType(void.class, Object.class, ByteOutput.class);
  private static final MethodType READER = MethodType.methodType(Object.class, ByteInput.class);

  /** The types that have methods of their own below, with the names of their readers. */
  private static final Map<Class<?>, String> DIRECT_READERS =
      Map.of(
          int.class, "readInt",
          long.class, "readLong",
          boolean.class, "readBoolean",
          String.class, "readText");

  private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

  private final List<Method> accessors = new ArrayList<>();

  // Set by link, because a record can contain records of its own type.
  private MethodHandle writer = MethodHandles.empty(WRITER);
  private @Nullable MethodHandle reader;
  private @Nullable Constructor<?> constructor;

  RecordShape(Class<?> type) {
    super(type);
  }

  // The following are called by method handles.

  @SuppressWarnings("UnusedMethod")
  private static void writeDirectly(int value, ByteOutput out) {
    out.writeSigned(value);
  }

  @SuppressWarnings("UnusedMethod")
  private static void writeDirectly(long value, ByteOutput out) {
    out.writeSigned(value);
  }

  @SuppressWarnings("UnusedMethod")
  private static int readInt(ByteInput in) {
    return ScalarShape.readInt(in);
  }

  @SuppressWarnings("UnusedMethod")
  private static long readLong(ByteInput in) {
    return in.readSigned();
  }

  @SuppressWarnings("UnusedMethod")
  private static void writeDirectly(boolean value, ByteOutput out) {
    out.writeByte(value ? 1 : 0);
  }

  @SuppressWarnings("UnusedMethod")
  private static void writeDirectly(@Nullable String value, ByteOutput out) {
    out.writeExactText(value);
  }

  @SuppressWarnings("UnusedMethod")
  private static boolean readBoolean(ByteInput in) {
    return in.readByte() != 0;
  }

  @SuppressWarnings("UnusedMethod")
  private static @Nullable String readText(ByteInput in) {
    return in.readText();
  }

  @Override
  void prepare() throws ReflectiveOperationException {
    RecordComponent[] declared = type.getRecordComponents();
    List<MethodHandle> writers = new ArrayList<>();
    MethodHandle[] readers = new MethodHandle[declared.length];
    Class<?>[] types = new Class<?>[declared.length];
    for (int i = 0; i < declared.length; i++) {
      types[i] = declared[i].getType();
      Method accessor = declared[i].getAccessor();
      accessor.setAccessible(true);
      accessors.add(accessor);
      writers.add(writer(LOOKUP.unreflect(accessor), types[i], fields.get(i).shape()));
      readers[i] = reader(types[i], fields.get(i).shape());
    }
    constructor = type.getDeclaredConstructor(types);
    constructor.setAccessible(true);
    writer = inOrder(writers);
    reader = combine(LOOKUP.unreflectConstructor(constructor), readers);
  }

  private static boolean isDirect(Class<?> type, Shape shape) {
    return DIRECT_READERS.containsKey(type) && shape instanceof ScalarShape;
  }

  private static MethodHandle writer(MethodHandle accessor, Class<?> type, Shape shape)
      throws ReflectiveOperationException {
    MethodHandle write =
        isDirect(type, shape)
            ? LOOKUP.findStatic(
                RecordShape.class, "writeDirectly", WRITER.changeParameterType(0, type))
            : LOOKUP.bind(shape, "write", WRITER);
    MethodHandle get =
        accessor.asType(MethodType.methodType(write.type().parameterType(0), Object.class));
    return MethodHandles.filterArguments(write, 0, get).asType(WRITER);
  }

  private static MethodHandle reader(Class<?> type, Shape shape)
      throws ReflectiveOperationException {
    MethodType exact = READER.changeReturnType(type);
    return isDirect(type, shape)
        ? LOOKUP.findStatic(RecordShape.class, DIRECT_READERS.get(type), exact)
        : LOOKUP.bind(shape, "read", READER).asType(exact);
  }

  /** Joins the writers as a balanced tree, because the compiler inlines only to a certain depth. */
  private static MethodHandle inOrder(List<MethodHandle> writers) {
    if (writers.size() <= 1) {
      return writers.isEmpty() ? MethodHandles.empty(WRITER) : writers.get(0);
    }
    int half = writers.size() / 2;
    return MethodHandles.foldArguments(
        inOrder(writers.subList(half, writers.size())), inOrder(writers.subList(0, half)));
  }

  private static MethodHandle combine(MethodHandle constructor, MethodHandle[] readers) {
    if (readers.length == 0) {
      return MethodHandles.dropArguments(constructor, 0, ByteInput.class).asType(READER);
    }
    MethodHandle construct = MethodHandles.filterArguments(constructor, 0, readers);
    MethodType single = MethodType.methodType(constructor.type().returnType(), ByteInput.class);
    return MethodHandles.permuteArguments(construct, single, new int[readers.length])
        .asType(READER);
  }

  @Override
  void writeFields(Object value, ByteOutput out) throws Throwable {
    writer.invokeExact(value, out);
  }

  @Override
  Object readFields(ByteInput in) throws Throwable {
    return Objects.requireNonNull(reader).invokeExact(in);
  }

  @Override
  Object create(@Nullable Object[] values) throws ReflectiveOperationException {
    return Objects.requireNonNull(constructor).newInstance(values);
  }

  @Override
  @Nullable Object field(Object value, int index) throws ReflectiveOperationException {
    return accessors.get(index).invoke(value);
  }
}
