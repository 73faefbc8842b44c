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
import java.util.regex.Pattern;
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

  private static final List<Class<?>> MESSAGE_AND_CAUSE = List.of(String.class, Throwable.class);

  final Class<?> type;
  private final List<Field> fields = new ArrayList<>();
  private final Format<@Nullable Object[]> format;
  private final List<Creator> creators = new ArrayList<>();

  /**
   * A constructor whose parameters may be the message and the fields, beginning at an index, or the
   * message and the cause.
   */
  private record Creator(Constructor<?> constructor, int first) {
    boolean takesCause() {
      return List.of(constructor.getParameterTypes()).equals(MESSAGE_AND_CAUSE);
    }
  }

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
    if (!types.isEmpty()) {
      addCreator(types, 1);
    }
    addCreator(List.of(String.class), 0);
    addCreator(List.of(), 0);
    addCreator(withMessage(types), 0);
    addCreator(MESSAGE_AND_CAUSE, 0);
    if (creators.isEmpty()) {
      throw new IllegalArgumentException(
          type.getName() + " needs a constructor with its fields, its message, both, or nothing");
    }
    try {
      creators.forEach(creator -> creator.constructor.setAccessible(true));
      fields.forEach(field -> field.setAccessible(true));
    } catch (InaccessibleObjectException e) {
      throw new IllegalArgumentException(
          "its module must open " + type.getPackageName() + " to io.ashlar.rpc", e);
    }
  }

  private void addCreator(List<Class<?>> parameters, int first) {
    Stream.of(type.getDeclaredConstructors())
        .filter(each -> List.of(each.getParameterTypes()).equals(parameters))
        .forEach(each -> creators.add(new Creator(each, first)));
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
    if (declared.stream().map(DeclaredException::detailType).distinct().count() < declared.size()) {
      throw new IllegalArgumentException(
          "two of its exceptions have the same simple name; rename one");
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

  /**
   * Parameter types do not tell what a constructor does, so the one that gives the sent message
   * wins.
   */
  Throwable create(byte[] detail, Throwable cause) throws ReflectiveOperationException {
    @Nullable Object[] values = Objects.requireNonNull(Failure.readDescribed(format, detail));
    String message = (String) values[0];
    for (Creator creator : creators) {
      Throwable thrown = create(creator, values, cause);
      if (Objects.equals(thrown.getMessage(), message)) {
        return thrown;
      }
    }
    Creator preferred = creators.get(0);
    values[0] = withoutAddedText(message, create(preferred, values, cause).getMessage());
    return create(preferred, values, cause);
  }

  /** A constructor such as {@code super("no user " + id)} would add its text a second time. */
  private static @Nullable String withoutAddedText(
      @Nullable String sent, @Nullable String created) {
    if (sent == null || sent.isEmpty() || created == null || !created.contains(sent)) {
      return sent;
    }
    String[] added = created.split(Pattern.quote(sent), -1);
    int start = added[0].length();
    int length = (sent.length() - String.join("", added).length()) / (added.length - 1);
    String argument =
        length < 0 || start > sent.length() ? sent : sent.substring(start, start + length);
    return String.join(argument, added).equals(sent) ? argument : sent;
  }

  private Throwable create(Creator creator, @Nullable Object[] values, Throwable cause)
      throws ReflectiveOperationException {
    int end = creator.first + creator.constructor.getParameterCount();
    Object thrown =
        creator.takesCause()
            ? creator.constructor.newInstance(values[0], cause)
            : creator.constructor.newInstance(Arrays.copyOfRange(values, creator.first, end));
    for (int i = 0; i < fields.size(); i++) {
      fields.get(i).set(thrown, values[1 + i]);
    }
    return (Throwable) thrown;
  }
}
