package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The parameters of a method as a JSON object, by name. */
final class NamedParameters implements Format<@Nullable Object[]> {
  private final JacksonCodec jackson;
  private final Format<String> names;
  private final Map<String, Format<Object>> formats = new LinkedHashMap<>();
  private final Map<String, Supplier<@Nullable Object>> defaults = new HashMap<>();
  private final Set<String> primitives = new HashSet<>();

  NamedParameters(JacksonCodec jackson, List<NamedType> parameters) {
    this.jackson = jackson;
    this.names = jackson.format(String.class);
    for (NamedType parameter : parameters) {
      String name = parameter.name();
      if (name == null) {
        throw new IllegalArgumentException("a parameter has no name; compile with -parameters");
      }
      if (formats.put(name, jackson.format(parameter.type())) != null) {
        throw new IllegalArgumentException("two parameters have the name " + name);
      }
      Supplier<@Nullable Object> value = JsonDefaults.of(parameter.type(), parameter.declaration());
      if (value != null) {
        defaults.put(name, value);
      }
      if (parameter.type() instanceof Class<?> type && type.isPrimitive()) {
        primitives.add(name);
      }
    }
  }

  @Override
  public void write(@Nullable Object @Nullable [] values, ByteOutput out) {
    if (values == null || values.length != formats.size()) {
      throw new CodecException("the method has " + formats.size() + " parameters");
    }
    out.writeByte('{');
    int index = 0;
    for (Map.Entry<String, Format<Object>> parameter : formats.entrySet()) {
      if (index > 0) {
        out.writeByte(',');
      }
      names.write(parameter.getKey(), out);
      out.writeByte(':');
      parameter.getValue().write(values[index++], out);
    }
    out.writeByte('}');
  }

  @Override
  public @Nullable Object[] read(ByteInput in) {
    Map<String, @Nullable Object> members =
        in.remaining() == 0 ? Map.of() : jackson.readMembers(in, formats);
    return formats.keySet().stream().map(name -> valueOf(name, members)).toArray();
  }

  private @Nullable Object valueOf(String name, Map<String, @Nullable Object> members) {
    Object value = members.get(name);
    if (value != null) {
      return value;
    }
    Supplier<@Nullable Object> fallback = defaults.get(name);
    if (members.containsKey(name) ? primitives.contains(name) : fallback == null) {
      throw new CodecException(
          "parameter " + name + " is missing; expected are " + formats.keySet());
    }
    return fallback == null || members.containsKey(name) ? null : fallback.get();
  }
}
