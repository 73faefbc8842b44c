package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bean, a Kotlin data class or another class of the application: its fields, except static and
 * transient ones. Getters and setters are not called.
 *
 * <p>An object is created by the constructor without parameters, or else by {@linkplain
 * FieldConstructor one whose parameters are fields}. The fields are set afterwards, so their values
 * are right even if the parameters mean something else.
 */
final class ClassShape extends StructShape {
  final List<Field> declared = new ArrayList<>();
  private final List<FieldConstructor> constructors;
  private final FieldConstructor constructor;

  /** The only instance of a Kotlin object, or null. */
  private @Nullable Object singleton;

  /** Null if the class has final fields or constructor parameters, which need {@link #create}. */
  private @Nullable MethodHandle beanReader;

  ClassShape(Class<?> type) {
    super(type);
    for (Class<?> owner = type;
        owner != Object.class;
        owner = Objects.requireNonNull(owner.getSuperclass())) {
      if (ShapeCompiler.isOfTheJdk(owner) || Modifier.isAbstract(type.getModifiers())) {
        throw ShapeCompiler.unsupported(type);
      }
      declared.addAll(0, Stream.of(owner.getDeclaredFields()).filter(ClassShape::isState).toList());
    }
    if (serializesTransientState(type)) {
      throw new IllegalArgumentException(
          type.getName()
              + " keeps its state in transient fields, which would be lost; use CompactCodec.withConverter");
    }
    if (declared.stream().map(Field::getName).distinct().count() < declared.size()) {
      throw new IllegalArgumentException(type.getName() + " hides a field of its superclass");
    }
    constructors =
        Stream.of(type.getDeclaredConstructors())
            .flatMap(each -> FieldConstructor.match(each, declared).stream())
            .toList();
    // Preferring the order of the fields keeps the choice independent of the compiler's options.
    constructor =
        constructors.stream()
            .max(
                Comparator.comparing(FieldConstructor::takesFirstFields)
                    .thenComparing(each -> each.fields().isEmpty())
                    .thenComparingInt(each -> each.fields().size()))
            .orElseThrow(() ->
                new IllegalArgumentException(
                    type.getName()
                        + " needs a constructor without parameters, or one with its fields in their order. If it is compiled with -parameters, parameters with the names of fields may have any order"));
  }

  private static boolean isState(Field field) {
    return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
        && !field.isSynthetic();
  }

  /**
   * Returns whether a class has transient fields and custom serialization, as Guava's multimaps do.
   * Such a class usually keeps its content in those fields.
   */
  private static boolean serializesTransientState(Class<?> type) {
    List<Class<?>> hierarchy =
        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass).toList();
    return hierarchy.stream()
            .flatMap(each -> Stream.of(each.getDeclaredFields()))
            .anyMatch(field -> Modifier.isTransient(field.getModifiers()))
        && hierarchy.stream()
            .flatMap(each -> Stream.of(each.getDeclaredMethods()))
            .anyMatch(method -> method.getName().matches("write(Object|External|Replace)"));
  }

  /** Returns a field and its constructor parameters, where Kotlin puts a property's annotations. */
  List<AnnotatedElement> declarationsOf(int field) {
    List<AnnotatedElement> declarations = new ArrayList<>(List.of(declared.get(field)));
    for (FieldConstructor each : constructors) {
      if (each.takesFirstFields() || each.equals(constructor)) {
        each.parameterOf(field)
            .ifPresent(parameter -> {
              requireUnambiguous(parameter, declared.get(field));
              declarations.add(parameter);
            });
      }
    }
    return declarations;
  }

  /**
   * Rejects a {@link Default} on a constructor parameter whose field is ambiguous. In Java, two
   * parameters of the same type need not be in the order of their fields.
   */
  private void requireUnambiguous(Parameter parameter, Field field) {
    boolean isKotlin =
        Stream.of(type.getAnnotations())
            .anyMatch(mark -> mark.annotationType().getName().equals("kotlin.Metadata"));
    boolean isMatched =
        isKotlin
            || parameter.getName().equals(field.getName())
            || declared.stream().filter(other -> other.getType() == field.getType()).count() == 1;
    if (!isMatched && parameter.isAnnotationPresent(Default.class)) {
      throw new IllegalArgumentException(
          "a @Default in a constructor of "
              + type.getName()
              + " could belong to several fields; put it on the field");
    }
  }

  /**
   * Rejects a plain {@link Default} that contradicts its field's initializer. Using the initializer
   * instead would change what stored values mean, and it may differ from process to process.
   */
  void requireDefaultsMatchInitializers() {
    if (fields.stream().noneMatch(ClassShape::hasPlainDefault)) {
      return;
    }
    @Nullable Object[] initial;
    try {
      initial =
          valuesOf(
              constructor.newInstance(
                  fields.stream().map(part -> part.shape().absent()).toArray()));
    } catch (ReflectiveOperationException demandsRealArguments) {
      return;
    }
    for (int i = 0; i < initial.length; i++) {
      Object value = initial[i];
      Object absent = fields.get(i).shape().absent();
      if (hasPlainDefault(fields.get(i)) && value != null && !means(value, absent)) {
        throw contradiction(declared.get(i), fields.get(i).shape(), value);
      }
    }
  }

  private static boolean hasPlainDefault(Part part) {
    return part.declared() != null && part.declared().value().length == 0;
  }

  private static boolean means(Object initial, @Nullable Object absent) {
    if (initial instanceof Collection<?> elements && absent instanceof Collection) {
      return elements.isEmpty();
    }
    return Objects.deepEquals(initial, absent);
  }

  private IllegalArgumentException contradiction(Field field, Shape shape, Object initial) {
    Object absent = shape.absent();
    String keep =
        field.getType().isPrimitive()
            ? "Write @Default(\"%s\")".formatted(absent)
            : absent == null ? "Write @Nullable instead" : "Remove the initializer";
    Object text = initial instanceof Optional<?> optional ? optional.orElse(null) : initial;
    String adopt =
        hasTextForm(shape, String.valueOf(text))
            ? ", or write @Default(\"%s\") to use the initial value".formatted(text)
            : "";
    return new IllegalArgumentException(
        "%s.%s is initialized to %s, but its plain @Default means %s. %s to keep that meaning%s"
            .formatted(type.getSimpleName(), field.getName(), initial, absent, keep, adopt));
  }

  private static boolean hasTextForm(Shape shape, String text) {
    try {
      shape.parse(text);
      return true;
    } catch (RuntimeException e) {
      return false;
    }
  }

  @Override
  List<MethodHandle> prepare() throws ReflectiveOperationException {
    constructor.constructor().setAccessible(true);
    declared.forEach(field -> field.setAccessible(true));
    for (Field field : type.getFields()) {
      if (declared.isEmpty() && field.getName().equals("INSTANCE") && field.getType() == type) {
        field.setAccessible(true);
        singleton = field.get(null);
      }
    }
    boolean isBean =
        singleton == null
            && constructor.fields().isEmpty()
            && declared.stream().noneMatch(field -> Modifier.isFinal(field.getModifiers()));
    beanReader = isBean ? newBeanReader() : null;
    List<MethodHandle> getters = new ArrayList<>();
    for (Field field : declared) {
      getters.add(MethodHandles.lookup().unreflectGetter(field));
    }
    return getters;
  }

  /** Returns a handle that creates an object, and then reads each field into it. */
  private MethodHandle newBeanReader() throws ReflectiveOperationException {
    MethodHandles.Lookup lookup = MethodHandles.lookup();
    MethodType step = MethodType.methodType(void.class, Object.class, ByteInput.class);
    List<MethodHandle> steps = new ArrayList<>();
    for (int i = 0; i < declared.size(); i++) {
      MethodHandle read = FieldHandles.reader(declared.get(i).getType(), fields.get(i).shape());
      MethodHandle set = lookup.unreflectSetter(declared.get(i));
      steps.add(MethodHandles.filterArguments(set, 1, read).asType(step));
    }
    MethodHandle returnBean =
        MethodHandles.dropArguments(MethodHandles.identity(Object.class), 1, ByteInput.class);
    return MethodHandles.foldArguments(
        MethodHandles.foldArguments(returnBean, FieldHandles.inOrder(steps, step)),
        lookup
            .unreflectConstructor(constructor.constructor())
            .asType(MethodType.methodType(Object.class)));
  }

  @Override
  Object readFields(ByteInput in) throws Throwable {
    if (beanReader != null) {
      return beanReader.invokeExact(in);
    }
    @Nullable Object[] values = new @Nullable Object[fields.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = fields.get(i).shape().read(in);
    }
    return create(values);
  }

  @Override
  Object create(@Nullable Object[] values) throws ReflectiveOperationException {
    if (singleton != null) {
      return singleton;
    }
    Object value;
    try {
      value = constructor.newInstance(values);
    } catch (InvocationTargetException e) {
      throw constructor.explain(e);
    }
    for (int i = 0; i < values.length; i++) {
      assign(declared.get(i), value, values[i]);
    }
    return value;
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
