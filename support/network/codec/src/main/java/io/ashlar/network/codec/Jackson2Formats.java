package io.ashlar.network.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.ValueInstantiators;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdValueInstantiator;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClassResolver;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.type.ArrayType;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * {@link JacksonCodec} on Jackson 2. The two versions of Jackson share no type, so each has a class
 * of its own, which is loaded only if that version is present.
 */
final class Jackson2Formats implements Function<Type, Format<Object>> {
  private final ObjectMapper mapper;
  private final boolean strict;

  private Jackson2Formats(ObjectMapper mapper, boolean strict) {
    this.mapper = mapper;
    this.strict = strict;
  }

  static Function<Type, Format<Object>> ofDefaults() {
    JsonFactory factory =
        JsonFactory.builder()
            .streamWriteConstraints(
                StreamWriteConstraints.builder().maxNestingDepth(ByteOutput.MAX_DEPTH).build())
            .streamReadConstraints(
                StreamReadConstraints.builder().maxNestingDepth(ByteOutput.MAX_DEPTH).build())
            .build();
    return new Jackson2Formats(
        JsonMapper.builder(factory)
            .annotationIntrospector(new DefaultNames())
            .findAndAddModules()
            .addModule(new StrictValues())
            .withConfigOverride(
                Date.class, dates -> dates.setFormat(JsonFormat.Value.forLeniency(false)))
            .enable(MapperFeature.USE_STD_BEAN_NAMING)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .build(),
        /* strict= */ true);
  }

  /** Returns the format of plain trees of maps, lists, strings, booleans and exact numbers. */
  static Format<Object> ofTrees() {
    return of(JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build())
        .apply(Object.class);
  }

  static Function<Type, Format<Object>> of(Object mapper) {
    return new Jackson2Formats((ObjectMapper) mapper, /* strict= */ false);
  }

  @Override
  public Format<Object> apply(Type type) {
    JavaType known = mapper.constructType(type);
    Class<?> declared =
        strict ? classToCheck(mapper.getSerializationConfig(), known, annotation -> false) : null;
    return new ValueFormat(mapper.writerFor(known), mapper.readerFor(known), declared);
  }

  /** Returns the class that {@link DeclaredClasses} must check in a type's values, or null. */
  private static @Nullable Class<?> classToCheck(
      SerializationConfig config,
      JavaType type,
      Predicate<Class<? extends Annotation>> propertyHas) {
    JavaType element = type;
    // The limit ends the search in a collection class whose elements are of that same class.
    for (int depth = 0; depth < ByteOutput.MAX_DEPTH; depth++) {
      Class<?> raw = element.getRawClass();
      JavaType content =
          raw == Iterable.class ? element.containedType(0) : element.getContentType();
      if (content == null) {
        break;
      }
      Predicate<Class<? extends Annotation>> annotated = propertyHas.or(raw::isAnnotationPresent);
      if (!annotated.test(JsonFormat.class) && !annotated.test(JsonDeserialize.class)) {
        DroppedFields.checkContainer(raw);
      }
      element = content;
    }
    Annotated declared = AnnotatedClassResolver.resolve(config, element, config);
    return DeclaredClasses.needsCheck(
            element.getRawClass(), propertyHas.or(declared::hasAnnotation), JsonDeserialize.class)
        ? element.getRawClass()
        : null;
  }

  private static CodecException failed(IOException cause) {
    return new CodecException("JSON: " + cause.getMessage(), cause);
  }

  private static void writeValue(ObjectWriter writer, @Nullable Object value, ByteOutput out) {
    try {
      byte[] bytes = writer.writeValueAsBytes(value);
      out.writeBytes(bytes, 0, bytes.length);
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** A single value. */
  private record ValueFormat(ObjectWriter writer, ObjectReader reader, @Nullable Class<?> declared)
      implements Format<Object> {
    @Override
    public void write(@Nullable Object value, ByteOutput out) {
      if (declared != null) {
        DeclaredClasses.check(declared, value);
      }
      writeValue(writer, value, out);
    }

    @Override
    public @Nullable Object read(ByteInput in) {
      try {
        Object value = reader.readValue(in.array(), in.position(), in.remaining());
        in.skip(in.remaining());
        return value;
      } catch (IOException e) {
        throw failed(e);
      }
    }
  }

  /**
   * Applies {@link JsonDefaults} to single values, to beans and to the absent components of
   * records.
   */
  private static final class StrictValues extends SimpleModule {
    private static final long serialVersionUID = 1L;

    private static List<DroppedFields.Property> propertiesOf(BeanDescription bean) {
      return bean.findProperties().stream()
          .map(each ->
              new DroppedFields.Property(
                  each.getInternalName(),
                  each.couldSerialize(),
                  each.couldDeserialize() || each.hasField(),
                  each.hasConstructorParameter()))
          .toList();
    }

    @Override
    public void setupModule(SetupContext context) {
      context.addBeanDeserializerModifier(
          new BeanDeserializerModifier() {
            private static final long serialVersionUID = 1L;

            @Override
            public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> usual) {
              if (usual instanceof BeanDeserializerBase) {
                DroppedFields.checkReadable(
                    bean.getBeanClass(), propertiesOf(bean), bean.getIgnoredPropertyNames().size());
              }
              Predicate<String> accepted = JsonDefaults.scalarsOf(bean.getBeanClass());
              return accepted == null ? usual : new CheckedScalars(usual, accepted);
            }

            @Override
            public JsonDeserializer<?> modifyArrayDeserializer(
                DeserializationConfig config,
                ArrayType type,
                BeanDescription bean,
                JsonDeserializer<?> usual) {
              Class<?> boxed = JsonDefaults.boxedFormOf(type.getRawClass());
              return boxed == null
                  ? usual
                  : new CheckedElements(usual, boxed, type.getContentType().getRawClass());
            }
          });
      context.addBeanSerializerModifier(
          new BeanSerializerModifier() {
            private static final long serialVersionUID = 1L;

            @Override
            public List<BeanPropertyWriter> changeProperties(
                SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> usual) {
              DroppedFields.checkWritable(bean.getBeanClass(), propertiesOf(bean));
              for (BeanPropertyWriter property : List.copyOf(usual)) {
                Class<?> declared =
                    classToCheck(
                        config, property.getType(), mark -> property.getAnnotation(mark) != null);
                if (declared != null) {
                  usual.add(new SubclassCheck(property, property.getFullName(), declared));
                }
              }
              return usual;
            }
          });
      context.addValueInstantiators(
          new ValueInstantiators.Base() {
            @Override
            public ValueInstantiator findValueInstantiator(
                DeserializationConfig config, BeanDescription bean, ValueInstantiator usual) {
              return bean.getBeanClass().isRecord() && usual instanceof StdValueInstantiator plain
                  ? new RecordInstantiator(plain)
                  : usual;
            }
          });
    }
  }

  /**
   * Checks a property whose value could be of a subclass. It writes nothing, because the property
   * keeps its own writer.
   */
  private static final class SubclassCheck extends BeanPropertyWriter {
    private static final long serialVersionUID = 1L;
    private final Class<?> declared;

    private SubclassCheck(BeanPropertyWriter usual, PropertyName name, Class<?> declared) {
      super(usual, name);
      this.declared = declared;
    }

    @Override
    protected BeanPropertyWriter _new(PropertyName name) {
      return new SubclassCheck(this, name, declared);
    }

    @Override
    public void serializeAsField(Object bean, JsonGenerator json, SerializerProvider context)
        throws Exception {
      DeclaredClasses.check(declared, get(bean));
    }

    @Override
    public void serializeAsElement(Object bean, JsonGenerator json, SerializerProvider context)
        throws Exception {
      DeclaredClasses.check(declared, get(bean));
    }
  }

  private static final class RecordInstantiator extends StdValueInstantiator {
    private static final long serialVersionUID = 1L;

    RecordInstantiator(StdValueInstantiator usual) {
      super(usual);
    }

    @Override
    public Object createFromObjectWith(
        DeserializationContext context,
        SettableBeanProperty[] properties,
        PropertyValueBuffer buffer)
        throws IOException {
      for (int i = 0; i < properties.length; i++) {
        SettableBeanProperty property = properties[i];
        if (!buffer.hasParameter(property)
            && !property.isIgnorable()
            && getWithArgsCreator().getAnnotated() instanceof Constructor<?> creator
            && JsonDefaults.isCanonical(creator)) {
          Object value = JsonDefaults.ofComponent(getValueClass(), i);
          if (value != null) {
            buffer.assignParameter(property, value);
          }
        }
      }
      return super.createFromObjectWith(context, properties, buffer);
    }
  }

  private static final class CheckedScalars extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final transient Predicate<String> accepted;

    CheckedScalars(JsonDeserializer<?> usual, Predicate<String> accepted) {
      super(usual);
      this.accepted = accepted;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
      return new CheckedScalars(usual, accepted);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      if (parser.currentToken().isScalarValue() && !accepted.test(parser.getText())) {
        return context.reportInputMismatch(
            this, "'%s' is no %s", parser.getText(), handledType().getSimpleName());
      }
      return super.deserialize(parser, context);
    }
  }

  private static final class CheckedElements extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final Class<?> boxed;
    private final Class<?> primitive;

    CheckedElements(JsonDeserializer<?> usual, Class<?> boxed, Class<?> primitive) {
      super(usual);
      this.boxed = boxed;
      this.primitive = primitive;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
      return new CheckedElements(usual, boxed, primitive);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      return parser.isExpectedStartArrayToken()
          ? JsonDefaults.unbox((Object[]) context.readValue(parser, boxed), primitive)
          : super.deserialize(parser, context);
    }
  }

  /**
   * Names the variants of sealed types that have no annotations for that, and names properties as
   * Jackson 3 does.
   */
  private static final class DefaultNames extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;
    private static final Pattern ACCESSOR = Pattern.compile("(?:get|set|is)(.+)");

    /** The accessor {@code getXPos} belongs to the field {@code xPos}, and takes its name. */
    @Override
    public @Nullable String findImplicitPropertyName(AnnotatedMember member) {
      Matcher accessor = ACCESSOR.matcher(member.getName());
      if (member instanceof AnnotatedMethod && accessor.matches()) {
        for (Field field : member.getDeclaringClass().getDeclaredFields()) {
          String name = field.getName();
          if (!Modifier.isStatic(field.getModifiers())
              && name.equalsIgnoreCase(accessor.group(1))
              && name.chars().limit(2).anyMatch(Character::isUpperCase)) {
            return name;
          }
        }
      }
      return super.findImplicitPropertyName(member);
    }

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(
        MapperConfig<?> config, Annotated type) {
      JsonTypeInfo.Value declared = super.findPolymorphicTypeInfo(config, type);
      return declared != null ? declared : JsonDefaults.tagOf(type.getAnnotated());
    }

    @Override
    public List<com.fasterxml.jackson.databind.jsontype.NamedType> findSubtypes(Annotated type) {
      return Objects.requireNonNullElseGet(
          super.findSubtypes(type),
          () ->
              JsonDefaults.variantsOf(type.getAnnotated()).stream()
                  .map(com.fasterxml.jackson.databind.jsontype.NamedType::new)
                  .toList());
    }
  }
}
