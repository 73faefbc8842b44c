package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a method, one after the other. The end of the message is their end.
 *
 * <p>They match those of another version by name. A parameter whose name the writer does not have
 * takes the writer's parameter at its position, unless that one matches another name: so renaming
 * is harmless, and classes without names match by position.
 */
final class ParametersShape extends Shape {
  private static final @Nullable Object[] NONE = {};

  private final List<Part> parameters;
  private final Shape[] shapes;

  ParametersShape(List<Part> parameters) {
    this.parameters = parameters;
    this.shapes = parameters.stream().map(Part::shape).toArray(Shape[]::new);
  }

  @Override
  public void write(@Nullable Object arguments, ByteOutput out) {
    if (!(arguments instanceof Object[] values) || values.length != shapes.length) {
      throw new CodecException("the method has " + shapes.length + " parameters");
    }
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
      values[i] = shapes[i].readOrAbsent(in);
    }
    return values;
  }

  @Override
  Description.Outline outline() {
    return Part.outline(Description.Kind.PARAMETERS, parameters);
  }

  @Override
  Decoder<Object> resolve(Description writer, Resolution resolution, String place) {
    List<String> names = outline().names();
    int[] sources = new int[names.size()];
    for (int i = 0; i < sources.length; i++) {
      sources[i] = names.get(i).isEmpty() ? -1 : writer.names.indexOf(names.get(i));
      if (sources[i] < 0 && i < writer.names.size()) {
        String other = writer.names.get(i);
        sources[i] = other.isEmpty() || !names.contains(other) ? i : -1;
      }
    }
    return Part.decoder(
            parameters,
            sources,
            writer,
            resolution,
            i -> "parameter " + (names.get(i).isEmpty() ? String.valueOf(i + 1) : names.get(i)))
        ::apply;
  }
}
