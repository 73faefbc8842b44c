package io.ashlar.network.codec;

import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A constructor whose parameters are fields of its class.
 *
 * <p>A parameter gets the field with its name and type. A class file has those names only if it was
 * compiled with {@code -parameters}. A parameter that names no field gets the first remaining field
 * of its type, provided that the parameters have the types of the first fields, in their order.
 *
 * @param fields for each parameter, the index of its field
 * @param takesFirstFields whether the parameters have the types of the first fields
 */
record FieldConstructor(
    Constructor<?> constructor, List<Integer> fields, boolean takesFirstFields) {
  /** Returns the field of each parameter, unless a parameter has none. */
  static Optional<FieldConstructor> match(Constructor<?> constructor, List<Field> declared) {
    Parameter[] parameters = constructor.getParameters();
    List<Class<?>> types = declared.stream().<Class<?>>map(Field::getType).toList();
    boolean takesFirstFields =
        List.of(constructor.getParameterTypes())
            .equals(types.stream().limit(parameters.length).toList());
    List<Integer> fields =
        new ArrayList<>(Stream.of(parameters).map(each -> indexByName(each, declared)).toList());
    for (int i = 0; takesFirstFields && i < parameters.length; i++) {
      for (int field = 0; fields.get(i) < 0; field++) {
        if (types.get(field) == parameters[i].getType() && !fields.contains(field)) {
          fields.set(i, field);
        }
      }
    }
    return fields.contains(-1)
        ? Optional.empty()
        : Optional.of(new FieldConstructor(constructor, List.copyOf(fields), takesFirstFields));
  }

  private static int indexByName(Parameter parameter, List<Field> declared) {
    int index = declared.stream().map(Field::getName).toList().indexOf(parameter.getName());
    return parameter.isNamePresent()
            && index >= 0
            && declared.get(index).getType() == parameter.getType()
        ? index
        : -1;
  }

  /** Returns the parameter that gets a field, if there is one. */
  Optional<Parameter> parameterOf(int field) {
    int index = fields.indexOf(field);
    return index < 0 ? Optional.empty() : Optional.of(constructor.getParameters()[index]);
  }

  /** Creates an object from the values of all fields, of which it passes on only some. */
  Object newInstance(@Nullable Object[] values) throws ReflectiveOperationException {
    @Nullable Object[] arguments = new @Nullable Object[fields.size()];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = values[fields.get(i)];
    }
    return constructor.newInstance(arguments);
  }

  /** Adds the likely cause to a rejection, if the arguments may have been in the wrong order. */
  CodecException explain(InvocationTargetException rejection) {
    CodecException failure = Shape.failure("create", constructor.getDeclaringClass(), rejection);
    boolean mayBeSwapped =
        Stream.of(constructor.getParameterTypes()).distinct().count() < fields.size()
            && !constructor.getParameters()[0].isNamePresent();
    return mayBeSwapped
        ? new CodecException(
            failure.getMessage()
                + ". The class has no parameter names, so parameters of one type were filled in the order of the fields. If that is wrong, compile it with -parameters, and do not use jlink --strip-debug, which removes the names",
            rejection.getCause())
        : failure;
  }
}
