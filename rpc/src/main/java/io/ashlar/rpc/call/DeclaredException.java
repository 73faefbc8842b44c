package io.ashlar.rpc.call;

import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.NamedType;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An exception in the {@code throws} clause of a remote method. Its message and its own fields are
 * sent, never its stack trace or cause. The client looks for its simple name in its own clause, so
 * a server cannot choose another class.
 */
final class DeclaredException {
  private static final Set<Class<?>> TOO_GENERAL =
      Set.of(
          Throwable.class,
          Exception.class,
          RuntimeException.class,
          InterruptedException.class,
          RpcException.class);

  final Class<?> type;
  private final List<Field> fields = new ArrayList<>();
  private final Format<@Nullable Object[]> format;
  private final Constructor<?> constructor;
  private final boolean takesFields;

  private DeclaredException(Class<?> type, Codec codec) {
    this.type = type;
    for (Class<?> owner = type;
        !owner.getName().matches("(javax?|io\\.ashlar\\.resilience)\\..*");
        owner = Objects.requireNonNull(owner.getSuperclass())) {
      fields.addAll(
          0, Stream.of(owner.getDeclaredFields()).filter(DeclaredException::isState).toList());
    }
    List<NamedType> parts =
        new ArrayList<>(List.of(new NamedType("(message)", String.class, null)));
    fields.forEach(
        field -> parts.add(new NamedType(field.getName(), field.getGenericType(), field)));
    format = codec.parameters(parts);
    List<Class<?>> types = fields.stream().<Class<?>>map(Field::getType).toList();
    constructor =
        Stream.<List<Class<?>>>of(
                types.isEmpty() ? List.of(String.class) : types,
                List.of(String.class),
                List.of(),
                withMessage(types))
            .flatMap(wanted ->
                Stream.of(type.getDeclaredConstructors())
                    .filter(each -> List.of(each.getParameterTypes()).equals(wanted)))
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    type.getName()
                        + " needs a constructor with its fields, its message, both, or nothing"));
    takesFields = !types.isEmpty() && List.of(constructor.getParameterTypes()).equals(types);
    try {
      constructor.setAccessible(true);
      fields.forEach(field -> field.setAccessible(true));
    } catch (InaccessibleObjectException e) {
      throw new IllegalArgumentException(
          "its module must open " + type.getPackageName() + " to io.ashlar.rpc", e);
    }
  }

  private static List<Class<?>> withMessage(List<Class<?>> types) {
    return Stream.<Class<?>>concat(Stream.of(String.class), types.stream()).toList();
  }

  private static boolean isState(Field field) {
    return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
        && !field.isSynthetic();
  }

  /** Returns the exceptions of a method, subclasses before their parents. */
  static List<DeclaredException> of(Method method, Codec codec) {
    List<DeclaredException> declared = new ArrayList<>();
    for (Class<?> type : method.getExceptionTypes()) {
      if (!TOO_GENERAL.contains(type)) {
        int before = 0;
        while (before < declared.size() && !declared.get(before).type.isAssignableFrom(type)) {
          before++;
        }
        declared.add(before, new DeclaredException(type, codec));
      }
    }
    return declared;
  }

  String detailType() {
    return "throws " + type.getSimpleName();
  }

  Failure toFailure(Throwable thrown) throws IllegalAccessException {
    @Nullable Object[] values = new @Nullable Object[1 + fields.size()];
    values[0] = thrown.getMessage();
    for (int i = 0; i < fields.size(); i++) {
      values[1 + i] = fields.get(i).get(thrown);
    }
    String message = type.getSimpleName() + ": " + thrown.getMessage();
    return new Failure(
        StatusCode.FAILED_PRECONDITION,
        message,
        true,
        detailType(),
        Failure.describedValue(format, values),
        null);
  }

  Throwable create(byte[] detail) throws ReflectiveOperationException {
    @Nullable Object[] values = Objects.requireNonNull(Failure.readDescribed(format, detail));
    int first = takesFields ? 1 : 0;
    Object thrown =
        constructor.newInstance(
            Arrays.copyOfRange(values, first, first + constructor.getParameterCount()));
    for (int i = 0; i < fields.size(); i++) {
      fields.get(i).set(thrown, values[1 + i]);
    }
    return (Throwable) thrown;
  }
}
