package io.ashlar.rpc.call;

import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.NamedType;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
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

  // The values of an exception are its message, its fields and its cause, in this order.
  private static final int MESSAGE = 0;
  private static final int FIRST_FIELD = 1;
  private static final int NO_VALUE = -1;

  final Class<?> type;
  final List<Field> fields = new ArrayList<>();
  private final Format<@Nullable Object[]> format;
  private final List<Creator> creators = new ArrayList<>();

  /**
   * One way to call a constructor.
   *
   * @param arguments for each parameter, the index of its value
   */
  private record Creator(Constructor<?> constructor, List<Integer> arguments) {}

  DeclaredException(Class<?> type, Codec codec) {
    if (Modifier.isAbstract(type.getModifiers())) {
      throw new IllegalArgumentException(
          type.getName()
              + " is abstract, so a client cannot create it; declare its concrete subclasses instead");
    }
    this.type = type;
    for (Class<?> owner = type;
        !owner.getName().matches("(javax?|io\\.ashlar\\.resilience)\\..*");
        owner = Objects.requireNonNull(owner.getSuperclass())) {
      fields.addAll(
          0, Stream.of(owner.getDeclaredFields()).filter(DeclaredException::isState).toList());
    }
    List<NamedType> sentValues =
        new ArrayList<>(List.of(new NamedType("(message)", String.class, null)));
    fields.forEach(
        field -> sentValues.add(new NamedType(field.getName(), field.getGenericType(), field)));
    format = codec.parameters(sentValues);
    Stream.of(type.getDeclaredConstructors())
        .sorted(
            Comparator.comparingInt(Constructor<?>::getParameterCount)
                .thenComparing(String::valueOf))
        .forEach(this::addCreators);
    if (creators.isEmpty()) {
      throw new IllegalArgumentException(
          type.getName()
              + " needs a constructor that takes nothing but its message, its cause and values of its fields, in any order");
    }
    try {
      creators.forEach(creator -> creator.constructor.setAccessible(true));
      fields.forEach(field -> field.setAccessible(true));
    } catch (InaccessibleObjectException e) {
      throw new IllegalArgumentException(
          "its module must open " + type.getPackageName() + " to io.ashlar.rpc", e);
    }
  }

  /**
   * Adds the possible ways to call a constructor. Any one of its string parameters may be the
   * message, or none of them (position -1).
   */
  private void addCreators(Constructor<?> constructor) {
    Parameter[] parameters = constructor.getParameters();
    for (int message = -1; message < parameters.length; message++) {
      List<Integer> arguments = new ArrayList<>();
      for (int i = 0; i < parameters.length; i++) {
        boolean isMessage = i == message && parameters[i].getType() == String.class;
        arguments.add(isMessage ? MESSAGE : indexByName(parameters[i]));
      }
      for (int i = 0; i < parameters.length; i++) {
        if (arguments.get(i) == NO_VALUE) {
          arguments.set(i, indexOfValue(parameters[i].getType(), arguments));
        }
      }
      Creator creator = new Creator(constructor, arguments);
      if (!arguments.contains(NO_VALUE) && !creators.contains(creator)) {
        creators.add(creator);
      }
    }
  }

  /** Returns the index of the field with a parameter's name and type, or {@link #NO_VALUE}. */
  private int indexByName(Parameter parameter) {
    for (int i = 0; i < fields.size(); i++) {
      Field field = fields.get(i);
      if (field.getName().equals(parameter.getName()) && field.getType() == parameter.getType()) {
        return FIRST_FIELD + i;
      }
    }
    return NO_VALUE;
  }

  /**
   * Returns the index of the first unused field of a type, or else the cause's index, or {@link
   * #NO_VALUE} if neither fits.
   */
  private int indexOfValue(Class<?> parameter, List<Integer> used) {
    for (int i = 0; i < fields.size(); i++) {
      if (fields.get(i).getType() == parameter && !used.contains(FIRST_FIELD + i)) {
        return FIRST_FIELD + i;
      }
    }
    boolean isCause =
        Throwable.class.isAssignableFrom(parameter)
            && parameter.isAssignableFrom(RpcException.class);
    return isCause ? FIRST_FIELD + fields.size() : NO_VALUE;
  }

  static boolean isState(Field field) {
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
    @Nullable Object[] values = new @Nullable Object[FIRST_FIELD + fields.size()];
    values[MESSAGE] = thrown.getMessage();
    for (int i = 0; i < fields.size(); i++) {
      values[FIRST_FIELD + i] = fields.get(i).get(thrown);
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
   * Recreates the server's exception. Parameter types do not reveal what a constructor does, so we
   * try each constructor and prefer the first that reproduces the original message.
   */
  Throwable create(byte[] detail, Throwable cause) throws ReflectiveOperationException {
    @Nullable Object[] sent = Objects.requireNonNull(Failure.readDescribed(format, detail));
    @Nullable Object[] values = Arrays.copyOf(sent, sent.length + 1);
    values[sent.length] = cause;
    String message = (String) sent[MESSAGE];
    Throwable closest = null;
    InvocationTargetException rejection = null;
    for (Creator creator : creators) {
      try {
        values[MESSAGE] = message;
        Throwable thrown = create(creator, values);
        if (!Objects.equals(thrown.getMessage(), message) && creator.arguments.contains(MESSAGE)) {
          values[MESSAGE] = withoutAddedText(message, thrown.getMessage());
          thrown = create(creator, values);
        }
        if (Objects.equals(thrown.getMessage(), message)) {
          return thrown;
        }
        closest = closest == null || closest.getMessage() == null ? thrown : closest;
      } catch (InvocationTargetException e) {
        rejection = e; // The constructor may have got its arguments in the wrong order.
      }
    }
    if (closest == null) {
      throw explained(Objects.requireNonNull(rejection));
    }
    return closest;
  }

  private InvocationTargetException explained(InvocationTargetException rejection) {
    boolean hasNames =
        creators.stream()
            .flatMap(creator -> Stream.of(creator.constructor.getParameters()))
            .allMatch(Parameter::isNamePresent);
    return hasNames
        ? rejection
        : new InvocationTargetException(
            rejection.getCause(),
            "the class has no parameter names, so parameters of one type were filled in the order of the fields. If that is wrong, compile it with -parameters, and do not use jlink --strip-debug, which removes the names");
  }

  /**
   * Returns the message without the text that the constructor adds. A constructor such as {@code
   * super("no user " + id)} would otherwise add its text a second time.
   */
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

  private Throwable create(Creator creator, @Nullable Object[] values)
      throws ReflectiveOperationException {
    Object thrown =
        creator.constructor.newInstance(creator.arguments.stream().map(i -> values[i]).toArray());
    for (int i = 0; i < fields.size(); i++) {
      assign(fields.get(i), thrown, values[FIRST_FIELD + i]);
    }
    return (Throwable) thrown;
  }

  /**
   * Sets a field, unless it is final and the constructor has given it that value already. Since JDK
   * 26 (JEP 500), writing a final field by reflection prints a warning.
   */
  private static void assign(Field field, Object owner, @Nullable Object value)
      throws IllegalAccessException {
    if (!Modifier.isFinal(field.getModifiers()) || !hasValue(field, owner, value)) {
      field.set(owner, value);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Equal objects can differ in fields that equals ignores.
  private static boolean hasValue(Field field, Object owner, @Nullable Object value)
      throws IllegalAccessException {
    Object current = field.get(owner);
    return field.getType().isPrimitive() ? current.equals(value) : current == value;
  }
}
