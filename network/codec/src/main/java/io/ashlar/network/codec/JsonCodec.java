package io.ashlar.network.codec;

import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * JSON by Jackson 2 or 3, which are optional dependencies: for messages that people read, and for
 * partners without the Java types.
 *
 * <p>The parameters of a method are an array, a result is the value itself. Unknown fields are
 * ignored, so that new ones can be added. Thread-safe.
 */
public final class JsonCodec implements Codec {
  static final int ID = 2;

  private static final String JACKSON_2 = "com.fasterxml.jackson.databind.ObjectMapper";
  private static final String JACKSON_3 = "tools.jackson.databind.ObjectMapper";

  private final JacksonCodec jackson;
  private final boolean namesParameters;

  JsonCodec(JacksonCodec jackson, boolean namesParameters) {
    this.jackson = jackson;
    this.namesParameters = namesParameters;
  }

  /**
   * Returns a codec that uses the Jackson modules on the class path, for example the one for {@code
   * java.time}, and writes times as text. If both versions of Jackson are present, it uses 3.
   *
   * <p>An absent record component takes its {@link Default}. Without one it is null, or an error if
   * it is primitive. Numbers are never truncated, nor taken for enum constants, booleans or times.
   * A sealed type names its variant in the member {@code "@type"}. A fraction whose declared type
   * is {@code Object} is read as a {@code BigDecimal}. A class with a field that Jackson would omit
   * is rejected, and so is a value that is nested more than 64 levels deep.
   *
   * @return a new codec
   * @throws IllegalStateException if Jackson is missing
   */
  public static JsonCodec ofDefaults() {
    if (find(JACKSON_3) != null) {
      return new JsonCodec(Jackson3Codec.ofDefaults(), false);
    }
    if (find(JACKSON_2) != null) {
      return new JsonCodec(Jackson2Codec.ofDefaults(), false);
    }
    throw new IllegalStateException(
        "JsonCodec needs the dependency jackson-databind, of tools.jackson.core or of"
            + " com.fasterxml.jackson.core");
  }

  /**
   * Returns a codec with an existing mapper.
   *
   * @param mapper an {@code ObjectMapper} of Jackson 2 or 3. It must not use default typing, which
   *     would let a sender choose classes
   * @return a new codec
   * @throws IllegalArgumentException if the object is no such mapper
   */
  public static JsonCodec of(Object mapper) {
    Objects.requireNonNull(mapper, "mapper");
    if (isInstance(JACKSON_3, mapper)) {
      return new JsonCodec(Jackson3Codec.of(mapper), false);
    }
    if (isInstance(JACKSON_2, mapper)) {
      return new JsonCodec(Jackson2Codec.of(mapper), false);
    }
    throw new IllegalArgumentException(
        "mapper=" + mapper.getClass().getName() + ", must be an ObjectMapper of Jackson 2 or 3");
  }

  private static boolean isInstance(String className, Object object) {
    Class<?> type = find(className);
    return type != null && type.isInstance(object);
  }

  private static @Nullable Class<?> find(String className) {
    try {
      return Class.forName(className, false, JsonCodec.class.getClassLoader());
    } catch (ClassNotFoundException absent) {
      return null;
    }
  }

  /**
   * Returns a codec that writes the parameters of a method as an object, by name. A parameter may
   * be absent if it has a {@link Default}, or is an {@code Optional} or {@code @Nullable}.
   *
   * @return a new codec with the same mapper
   */
  public JsonCodec withNamedParameters() {
    return new JsonCodec(jackson, true);
  }

  @Override
  public int id() {
    return jackson.id();
  }

  @Override
  public Format<Object> format(Type type) {
    return jackson.format(type);
  }

  @Override
  public Format<@Nullable Object[]> parameters(Type... types) {
    return jackson.parameters(types);
  }

  @Override
  public Format<@Nullable Object[]> parameters(List<NamedType> parameters) {
    return namesParameters
        ? new NamedParameters(jackson, parameters)
        : jackson.parameters(parameters);
  }

  @Override
  public String toString() {
    return "JsonCodec";
  }
}
