package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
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
 * A record. One {@linkplain FieldHandles handle} reads all components and calls the constructor.
 */
final class RecordShape extends StructShape {
  // Set by link, because a record can contain records of its own type.
  private @Nullable MethodHandle reader;
  private @Nullable Constructor<?> constructor;

  RecordShape(Class<?> type) {
    super(type);
  }

  @Override
  List<MethodHandle> prepare() throws ReflectiveOperationException {
    RecordComponent[] declared = type.getRecordComponents();
    List<MethodHandle> getters = new ArrayList<>();
    MethodHandle[] readers = new MethodHandle[declared.length];
    Class<?>[] types = new Class<?>[declared.length];
    for (int i = 0; i < declared.length; i++) {
      types[i] = declared[i].getType();
      Method accessor = declared[i].getAccessor();
      accessor.setAccessible(true);
      getters.add(MethodHandles.lookup().unreflect(accessor));
      readers[i] = FieldHandles.reader(types[i], fields.get(i).shape());
    }
    constructor = type.getDeclaredConstructor(types);
    constructor.setAccessible(true);
    reader = combine(MethodHandles.lookup().unreflectConstructor(constructor), readers);
    return getters;
  }

  private static MethodHandle combine(MethodHandle constructor, MethodHandle[] readers) {
    if (readers.length == 0) {
      return MethodHandles.dropArguments(constructor, 0, ByteInput.class)
          .asType(FieldHandles.READER);
    }
    MethodHandle construct = MethodHandles.filterArguments(constructor, 0, readers);
    MethodType single = MethodType.methodType(constructor.type().returnType(), ByteInput.class);
    return MethodHandles.permuteArguments(construct, single, new int[readers.length])
        .asType(FieldHandles.READER);
  }

  @Override
  Object readFields(ByteInput in) throws Throwable {
    return Objects.requireNonNull(reader).invokeExact(in);
  }

  @Override
  Object create(@Nullable Object[] values) throws ReflectiveOperationException {
    return Objects.requireNonNull(constructor).newInstance(values);
  }
}
