package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a method, one after the other. The end of the message is their end.
 *
 * <p>They match those of another version by name and never by position, as the fields of a record
 * do.
 */
final class ParametersShape extends Shape implements TypeModel.Struct {
  private static final @Nullable Object[] NONE = {};

  private final List<Part> parameters;
  private final Shape[] shapes;

  ParametersShape(List<Part> parameters) {
    this.parameters = List.copyOf(parameters);
    this.shapes = parameters.stream().map(Part::shape).toArray(Shape[]::new);
  }

  @Override
  public void write(@Nullable Object arguments, ByteOutput out) {
    @Nullable Object[] values = valuesOf(arguments);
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
      values[i] = shapes[i].read(in);
    }
    return values;
  }

  @Override
  Description.Outline outline() {
    return Part.outline(Description.Kind.PARAMETERS, parameters);
  }

  @Override
  Decoder<Object> resolve(Description writer, SchemaResolver resolution, String place) {
    return Part.decoder(parameters, writer, resolution, "parameter ")::apply;
  }

  @Override
  public Class<?> type() {
    return Object[].class;
  }

  @Override
  public List<Part> members() {
    return parameters;
  }

  @Override
  public @Nullable Object[] valuesOf(@Nullable Object arguments) {
    if (!(arguments instanceof Object[] values) || values.length != shapes.length) {
      throw new CodecException("the method has " + shapes.length + " parameters");
    }
    return values;
  }

  @Override
  public Object fromValues(@Nullable Object[] values) {
    return values;
  }
}
