package io.ashlar.network.codec.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.generated.RandomType.Kind;
import io.ashlar.network.codec.generated.RandomType.Member;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;

/** Turns random types into classes, and values in the neutral form into their instances. */
final class CompiledTypes {
  private CompiledTypes() {}

  static Object create(RandomType type, Type java, Object value)
      throws ReflectiveOperationException {
    Type[] parts =
        java instanceof ParameterizedType generic
            ? generic.getActualTypeArguments()
            : new Type[] {((Class<?>) java).getComponentType()};
    if (type.kind() == Kind.OPTIONAL) {
      return Optional.ofNullable(create(type.part(0), parts[0], value));
    } else if (value == null || type.kind() == Kind.SCALAR) {
      return value;
    } else if (value instanceof String constant) {
      return accessible((Class<?>) java, type.member(constant).orElseThrow().javaName()).get(null);
    } else if (value instanceof Map.Entry<?, ?> variant) {
      Class<?> sealed = (Class<?>) java;
      Member member = type.member((String) variant.getKey()).orElseThrow();
      return create(
          member.type(),
          sealed
              .getClassLoader()
              .loadClass(sealed.getEnclosingClass().getName() + "$" + member.javaName()),
          variant.getValue());
    } else if (value instanceof Map<?, ?> fields) {
      return createStruct(type, (Class<?>) java, fields);
    }
    List<Object> elements = new ArrayList<>();
    Map<Object, Object> entries = new LinkedHashMap<>();
    for (Object each : (List<?>) value) {
      if (type.kind() == Kind.MAP) {
        entries.put(
            create(type.part(0), parts[0], ((List<?>) each).get(0)),
            create(type.part(1), parts[1], ((List<?>) each).get(1)));
      } else {
        elements.add(create(type.part(0), parts[0], each));
      }
    }
    if (type.kind() == Kind.ARRAY) {
      Object array = Array.newInstance((Class<?>) parts[0], elements.size());
      IntStream.range(0, elements.size()).forEach(i -> Array.set(array, i, elements.get(i)));
      return array;
    }
    return switch (type.kind()) {
      case MAP ->
          new AbstractMap<>() {
            @Override
            public Set<Entry<Object, Object>> entrySet() {
              return new ApproximateSet<>(entries.entrySet());
            }
          };
      case SET -> new ApproximateSet<>(new LinkedHashSet<>(elements));
      // This is neither a list nor a set.
      case COLLECTION -> Collections.unmodifiableCollection(new ApproximateSet<>(elements));
      default -> elements;
    };
  }

  /**
   * Reports a size that may be off by one, like a concurrent collection that another thread
   * changes, or a cache with an expired entry.
   */
  private static final class ApproximateSet<E> extends AbstractSet<E> {
    private static final int[] ERRORS = {0, 1, -1, 0};

    private final Collection<E> elements;

    ApproximateSet(Collection<E> elements) {
      this.elements = elements;
    }

    @Override
    public Iterator<E> iterator() {
      return elements.iterator();
    }

    @Override
    public int size() {
      return elements.size() + ERRORS[elements.size() % ERRORS.length];
    }
  }

  private static Object createStruct(RandomType type, Class<?> java, Map<?, ?> fields)
      throws ReflectiveOperationException {
    Map<Field, Object> values = new LinkedHashMap<>();
    for (Member member : type.members()) {
      Field field = accessible(java, member.javaName());
      values.put(field, create(member.type(), field.getGenericType(), fields.get(member.name())));
    }
    Constructor<?> constructor = java.getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    if (java.isRecord()) {
      return constructor.newInstance(values.values().toArray());
    }
    Object bean = constructor.newInstance();
    for (Map.Entry<Field, Object> each : values.entrySet()) {
      each.getKey().set(bean, each.getValue());
    }
    return bean;
  }

  private static Field accessible(Class<?> owner, String name) throws NoSuchFieldException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  static String source(RandomType type) {
    return type.reference()
        + " root = "
        + (type.isPrimitive() ? zero(type) : "null")
        + ";\n"
        + type.declarations("");
  }

  private static String zero(RandomType primitive) {
    return primitive.name().equals("boolean") ? "false" : "0";
  }

  /**
   * Compiles each type into an interface named V0, V1 and so on, whose field {@code root} has it.
   */
  static URLClassLoader compile(List<RandomType> types, Path folder) throws Exception {
    StringBuilder all = new StringBuilder("import java.util.*; import io.ashlar.network.codec.*;");
    for (int i = 0; i < types.size(); i++) {
      all.append("interface V%d { %s }%n".formatted(i, source(types.get(i))));
    }
    Path file = Files.writeString(folder.resolve("All.java"), all);
    Path codec = Path.of(Codec.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", codec.toString(), file.toString()))
        .isZero();
    return new URLClassLoader(new URL[] {folder.toUri().toURL()});
  }
}
