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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record.
 *
 * <p><b>Speed.</b> Accessors and readers are combined into method handles whose types are the exact
 * types of the components, so that numbers are not boxed on their way: one handle writes a
 * component, and one reads all components and calls the constructor.
 */
final class RecordShape extends StructShape {
  private static final MethodType WRITER =
      MethodType.methodType(void.class, Object.class, ByteOutput.class);
  private static final MethodType READER = MethodType.methodType(Object.class, ByteInput.class);

  private static final MethodHandle WRITE;
  private static final MethodHandle WRITE_INT;
  private static final MethodHandle WRITE_LONG;
  private static final MethodHandle READ;
  private static final MethodHandle READ_INT;
  private static final MethodHandle READ_LONG;

  static {
    MethodHandles.Lookup lookup = MethodHandles.lookup();
    try {
      WRITE =
          lookup.findVirtual(
              Shape.class,
              "write",
              MethodType.methodType(void.class, Object.class, ByteOutput.class));
      WRITE_INT = writer(lookup, "writeInt", int.class);
      WRITE_LONG = writer(lookup, "writeLong", long.class);
      READ = lookup.findVirtual(Shape.class, "readOrAbsent", READER);
      READ_INT =
          lookup.findStatic(
              RecordShape.class, "readInt", MethodType.methodType(int.class, ByteInput.class));
      READ_LONG =
          lookup.findStatic(
              RecordShape.class, "readLong", MethodType.methodType(long.class, ByteInput.class));
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final MethodHandle[] writers;
  private final List<Method> accessors = new ArrayList<>();

  /** Set by {@link #link}, because a record can contain records of its own type. */
  private @Nullable MethodHandle reader;

  private @Nullable Constructor<?> constructor;

  RecordShape(Class<?> type) {
    super(type);
    this.writers = new MethodHandle[type.getRecordComponents().length];
  }

  private static MethodHandle writer(MethodHandles.Lookup lookup, String name, Class<?> number)
      throws ReflectiveOperationException {
    return lookup.findStatic(
        RecordShape.class, name, MethodType.methodType(void.class, number, ByteOutput.class));
  }

  // The following are called by method handles.

  @SuppressWarnings("UnusedMethod")
  private static void writeInt(int value, ByteOutput out) {
    out.writeSigned(value);
  }

  @SuppressWarnings("UnusedMethod")
  private static void writeLong(long value, ByteOutput out) {
    out.writeSigned(value);
  }

  @SuppressWarnings("UnusedMethod")
  private static int readInt(ByteInput in) {
    return in.remaining() > 0 ? ScalarShape.readInt(in) : 0;
  }

  @SuppressWarnings("UnusedMethod")
  private static long readLong(ByteInput in) {
    return in.remaining() > 0 ? in.readSigned() : 0;
  }

  @Override
  void prepare() throws ReflectiveOperationException {
    RecordComponent[] declared = type.getRecordComponents();
    MethodHandle[] readers = new MethodHandle[declared.length];
    Class<?>[] types = new Class<?>[declared.length];
    MethodHandles.Lookup lookup = MethodHandles.lookup();
    for (int i = 0; i < declared.length; i++) {
      types[i] = declared[i].getType();
      Method accessor = declared[i].getAccessor();
      accessor.setAccessible(true);
      accessors.add(accessor);
      writers[i] = writer(lookup.unreflect(accessor), types[i], fields.get(i).shape());
      readers[i] = reader(types[i], fields.get(i).shape());
    }
    constructor = type.getDeclaredConstructor(types);
    constructor.setAccessible(true);
    reader = combine(lookup.unreflectConstructor(constructor), readers);
  }

  private static MethodHandle writer(MethodHandle accessor, Class<?> type, Shape shape) {
    MethodHandle write =
        type == int.class ? WRITE_INT : type == long.class ? WRITE_LONG : WRITE.bindTo(shape);
    MethodHandle get =
        accessor.asType(MethodType.methodType(write.type().parameterType(0), Object.class));
    return MethodHandles.filterArguments(write, 0, get).asType(WRITER);
  }

  private static MethodHandle reader(Class<?> type, Shape shape) {
    return type == int.class
        ? READ_INT
        : type == long.class
            ? READ_LONG
            : READ.bindTo(shape).asType(MethodType.methodType(type, ByteInput.class));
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
    for (MethodHandle writer : writers) {
      writer.invokeExact(value, out);
    }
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
