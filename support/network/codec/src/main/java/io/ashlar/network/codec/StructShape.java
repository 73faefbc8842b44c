package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InaccessibleObjectException;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A type with fields: the length of their values plus one, then the values in the order of their
 * declaration. Records and classes have the same bytes, so one can replace the other.
 */
abstract class StructShape extends Shape implements TypeModel.Struct {
  final Class<?> type;

  /** Set by {@link #link}, because a type can contain itself. */
  List<Part> fields = List.of();

  private SortedSet<String> removed = Collections.emptySortedSet();
  private MethodHandle[] getters = {};

  /**
   * False for a record of immutable scalars. Any other record must be noted as a shared object,
   * because its constructor may copy a component, which would separate that component's owners.
   */
  private boolean mayBeMutable;

  private MethodHandle writer = MethodHandles.empty(FieldHandles.WRITER);

  /** The encoded length of a recent value. Races are benign: a wrong estimate only costs a copy. */
  private int expectedLength;

  StructShape(Class<?> type) {
    this.type = type;
  }

  /** Completes the shape, once those of its fields are known. */
  final void link(List<Part> newFields) {
    fields = List.copyOf(newFields);
    List<String> names = fields.stream().map(Part::name).toList();
    Part.requireDistinct(type, names);
    removed = Part.removedFrom(type, names);
    mayBeMutable = !type.isRecord() || !fields.stream().allMatch(StructShape::isImmutable);
    try {
      List<MethodHandle> exact = prepare();
      writer = FieldHandles.writer(exact, fields);
      MethodType generic = MethodType.genericMethodType(1);
      getters = exact.stream().map(getter -> getter.asType(generic)).toArray(MethodHandle[]::new);
    } catch (ReflectiveOperationException | InaccessibleObjectException e) {
      String hint =
          type.getModule().isNamed()
              ? "; its module must open " + type.getPackageName() + " to io.ashlar.network.codec"
              : "";
      throw new IllegalArgumentException(type.getName() + " cannot be accessed" + hint, e);
    }
  }

  private static boolean isImmutable(Part field) {
    return field.shape() instanceof EnumShape
        || (field.shape() instanceof ScalarShape scalar && scalar.type() != byte[].class);
  }

  /** Makes the type accessible, and returns the getter of each field. */
  abstract List<MethodHandle> prepare() throws ReflectiveOperationException;

  abstract Object readFields(ByteInput in) throws Throwable;

  abstract Object create(@Nullable Object[] values) throws ReflectiveOperationException;

  @Override
  public final void write(@Nullable Object value, ByteOutput out) {
    if (value == null) {
      out.writeByte(0);
      return;
    }
    requireExactClass(value);
    if (mayBeMutable) {
      noteObject(value, out);
    }
    int expected = expectedLength;
    int start = out.beginBlock(expected);
    try {
      writer.invokeExact(value, out);
    } catch (Throwable failure) {
      throw failure("encode", type, failure);
    }
    int next = out.endBlock(start, expected);
    if (next != expected) {
      expectedLength = next;
    }
  }

  @Override
  public final @Nullable Object read(ByteInput in) {
    int place = in.position();
    return firstCopy(in, place, read(in, null));
  }

  private @Nullable Object read(
      ByteInput in, @Nullable Function<ByteInput, @Nullable Object[]> versionedDecoder) {
    int outer = in.beginBlock();
    if (outer < 0) {
      return null;
    }
    Object value;
    try {
      value = versionedDecoder == null ? readFields(in) : create(versionedDecoder.apply(in));
    } catch (Throwable failure) {
      throw failure("create", type, failure);
    }
    in.endBlock(outer);
    return value;
  }

  @Override
  final Description.Outline outline() {
    return Part.outline(Description.Kind.RECORD, fields);
  }

  @Override
  final List<byte @Nullable []> encodeDefaults(Function<Shape, Format<Object>> formats) {
    return fields.stream().<byte @Nullable []>map(field -> field.encodeDefault(formats)).toList();
  }

  @Override
  final SortedSet<String> removedNames() {
    return removed;
  }

  @Override
  final boolean isRecursive() {
    return true;
  }

  @Override
  final Decoder<Object> resolve(Description writer, SchemaResolver resolution, String place) {
    Function<ByteInput, @Nullable Object[]> values =
        Part.decoder(fields, writer, resolution, type.getSimpleName() + ".");
    return sharing(in -> read(in, values));
  }

  @Override
  public Class<?> type() {
    return type;
  }

  @Override
  public List<Part> members() {
    return fields;
  }

  @Override
  public @Nullable Object[] valuesOf(Object value) {
    requireExactClass(value);
    @Nullable Object[] values = new @Nullable Object[fields.size()];
    try {
      for (int i = 0; i < values.length; i++) {
        values[i] = (Object) getters[i].invokeExact(value);
      }
    } catch (Throwable e) {
      throw failure("encode", type, e);
    }
    return values;
  }

  @Override
  public Object fromValues(@Nullable Object[] values) {
    try {
      return create(values);
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw failure("create", type, e);
    }
  }

  private void requireExactClass(Object value) {
    if (value.getClass() != type) {
      throw new CodecException(
          value.getClass().getName()
              + " would arrive as a "
              + type.getName()
              + " and lose its own fields; declare a sealed type");
    }
  }
}
