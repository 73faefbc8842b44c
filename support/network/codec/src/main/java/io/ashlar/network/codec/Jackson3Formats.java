package io.ashlar.network.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Type;
import java.util.Date;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClassResolver;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.ArrayType;

/**
 * {@link JacksonCodec} on Jackson 3. The two versions of Jackson share no type, so each has a class
 * of its own, which is loaded only if that version is present.
 */
final class Jackson3Formats implements Function<Type, Format<Object>> {
  private final ObjectMapper mapper;
  private final boolean strict;

  private Jackson3Formats(ObjectMapper mapper, boolean strict) {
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
    return new Jackson3Formats(
        JsonMapper.builder(factory)
            .annotationIntrospector(new SealedTypes())
            .findAndAddModules()
            .addModule(new StrictValues())
            .withConfigOverride(
                Date.class, dates -> dates.setFormat(JsonFormat.Value.forLeniency(false)))
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
            .enable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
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
    return new Jackson3Formats((ObjectMapper) mapper, /* strict= */ false);
  }

  @Override
  public Format<Object> apply(Type type) {
    JavaType known = mapper.constructType(type);
    Class<?> declared =
        strict ? classToCheck(mapper.serializationConfig(), known, annotation -> false) : null;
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

  private static CodecException failed(JacksonException cause) {
    return new CodecException("JSON: " + cause.getMessage(), cause);
  }

  private static void writeValue(ObjectWriter writer, @Nullable Object value, ByteOutput out) {
    try {
      byte[] bytes = writer.writeValueAsBytes(value);
      out.writeBytes(bytes, 0, bytes.length);
    } catch (JacksonException e) {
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
      } catch (JacksonException e) {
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
      context.addDeserializerModifier(
          new ValueDeserializerModifier() {
            private static final long serialVersionUID = 1L;

            @Override
            public ValueDeserializer<?> modifyDeserializer(
                DeserializationConfig config,
                BeanDescription.Supplier bean,
                ValueDeserializer<?> usual) {
              if (usual instanceof BeanDeserializerBase) {
                DroppedFields.checkReadable(
                    bean.getBeanClass(),
                    propertiesOf(bean.get()),
                    bean.get().getIgnoredPropertyNames().size());
              }
              Predicate<String> accepted = JsonDefaults.scalarsOf(bean.getBeanClass());
              return accepted == null ? usual : new CheckedScalars(usual, accepted);
            }

            @Override
            public ValueDeserializer<?> modifyArrayDeserializer(
                DeserializationConfig config,
                ArrayType type,
                BeanDescription.Supplier bean,
                ValueDeserializer<?> usual) {
              Class<?> boxed = JsonDefaults.boxedFormOf(type.getRawClass());
              return boxed == null
                  ? usual
                  : new CheckedElements(usual, boxed, type.getContentType().getRawClass());
            }
          });
      context.addSerializerModifier(
          new ValueSerializerModifier() {
            private static final long serialVersionUID = 1L;

            @Override
            public List<BeanPropertyWriter> changeProperties(
                SerializationConfig config,
                BeanDescription.Supplier bean,
                List<BeanPropertyWriter> usual) {
              DroppedFields.checkWritable(bean.getBeanClass(), propertiesOf(bean.get()));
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
            public ValueInstantiator modifyValueInstantiator(
                DeserializationConfig config,
                BeanDescription.Supplier bean,
                ValueInstantiator usual) {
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
    public void serializeAsProperty(Object bean, JsonGenerator json, SerializationContext context)
        throws Exception {
      DeclaredClasses.check(declared, get(bean));
    }

    @Override
    public void serializeAsElement(Object bean, JsonGenerator json, SerializationContext context)
        throws Exception {
      DeclaredClasses.check(declared, get(bean));
    }
  }

  private static final class RecordInstantiator extends StdValueInstantiator {

    RecordInstantiator(StdValueInstantiator usual) {
      super(usual);
    }

    @Override
    public Object createFromObjectWith(
        DeserializationContext context,
        SettableBeanProperty[] properties,
        PropertyValueBuffer buffer) {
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
    private final Predicate<String> accepted;

    CheckedScalars(ValueDeserializer<?> usual, Predicate<String> accepted) {
      super(usual);
      this.accepted = accepted;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> usual) {
      return new CheckedScalars(usual, accepted);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) {
      if (parser.currentToken().isScalarValue() && !accepted.test(parser.getString())) {
        return context.reportInputMismatch(
            this, "'%s' is no %s", parser.getString(), handledType().getSimpleName());
      }
      return super.deserialize(parser, context);
    }
  }

  private static final class CheckedElements extends DelegatingDeserializer {

    private final Class<?> boxed;
    private final Class<?> primitive;

    CheckedElements(ValueDeserializer<?> usual, Class<?> boxed, Class<?> primitive) {
      super(usual);
      this.boxed = boxed;
      this.primitive = primitive;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> usual) {
      return new CheckedElements(usual, boxed, primitive);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) {
      return parser.isExpectedStartArrayToken()
          ? JsonDefaults.unbox((Object[]) context.readValue(parser, boxed), primitive)
          : super.deserialize(parser, context);
    }
  }

  /** Names the variants of sealed types that have no annotations for that. */
  private static final class SealedTypes extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(
        MapperConfig<?> config, Annotated type) {
      JsonTypeInfo.Value declared = super.findPolymorphicTypeInfo(config, type);
      return declared != null ? declared : JsonDefaults.tagOf(type.getAnnotated());
    }
  }
}
