package io.ashlar.rpc.grpc.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.TypeModel;
import io.ashlar.rpc.call.MethodSignature;
import io.ashlar.testkit.random.Seeds;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * Writes random values of random types. Protobuf's parser must know every field, and the message
 * that it has read must stand for the same value when Protobuf writes it again.
 */
@Tag("generated")
class RandomMessagesTest {
  private static final CompactCodec CODEC = CompactCodec.ofDefaults();
  private static final List<Type> KEYS =
      List.of(String.class, Integer.class, Long.class, Color.class, Circle.class);
  private static final Map<Class<?>, Function<Random, Object>> SCALARS = new LinkedHashMap<>();

  static {
    SCALARS.put(Boolean.class, Random::nextBoolean);
    SCALARS.put(Byte.class, random -> (byte) random.nextInt());
    SCALARS.put(Integer.class, random -> random.nextInt() >> random.nextInt(32));
    SCALARS.put(Long.class, random -> random.nextLong() >> random.nextInt(64));
    SCALARS.put(Float.class, Random::nextFloat);
    SCALARS.put(Double.class, Random::nextGaussian);
    SCALARS.put(String.class, random -> "aé語".repeat(random.nextInt(50)));
    SCALARS.put(byte[].class, random -> new byte[random.nextInt(300)]);
    SCALARS.put(BigDecimal.class, random -> BigDecimal.valueOf(random.nextInt(), 2));
    SCALARS.put(Instant.class, random -> Instant.ofEpochMilli(random.nextInt()));
    SCALARS.put(Duration.class, random -> Duration.ofMillis(random.nextInt()));
  }

  enum Color {
    RED,
    GREEN
  }

  sealed interface Figure {}

  record Circle(int radius) implements Figure {}

  record Group(List<Figure> parts) implements Figure {}

  record Pair<A, B>(A first, B second) {}

  interface Service {
    int call();
  }

  private record Generic(Class<?> raw, List<Type> arguments) implements ParameterizedType {
    @Override
    public Type[] getActualTypeArguments() {
      return arguments.toArray(Type[]::new);
    }

    @Override
    public Type getRawType() {
      return raw;
    }

    @Override
    public Type getOwnerType() {
      return raw.getEnclosingClass();
    }
  }

  @Seeds(30)
  void protobufReadsTheValueThatWasWritten(long seed) throws Exception {
    Random random = new Random(seed);
    Type type = randomType(random, 3);
    MethodSignature plain = MethodSignature.of(Service.class).getFirst();
    MethodSignature method =
        new MethodSignature(plain.name(), plain.method(), false, List.of(), type, null, null);
    ProtoSchema schema = new ProtoSchema(List.of(method), CODEC, false);
    Format<Object> format = schema.results(method);

    for (int i = 0; i < 10; i++) {
      Object value = randomValue(random, CODEC.model(type), 6);

      Message parsed =
          DynamicMessage.parseFrom(
              schema.descriptorOf(method).getOutputType(), format.encode(value));

      assertThat(format.decode(parsed.toByteArray()))
          .as("%s", type)
          .usingRecursiveComparison()
          .isEqualTo(value);
    }
  }

  private static Type randomType(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 2 : 7)) {
      case 0 -> any(random, List.copyOf(SCALARS.keySet()));
      case 1 -> any(random, List.of(Color.class, Figure.class, long[].class, String.class));
      case 2 -> new Generic(List.class, List.of(randomType(random, depth - 1)));
      case 3 -> new Generic(Map.class, List.of(any(random, KEYS), randomType(random, depth - 1)));
      case 4 -> {
        Type content = randomType(random, depth - 1);
        boolean isOptional = content instanceof Generic generic && generic.raw == Optional.class;
        yield isOptional ? content : new Generic(Optional.class, List.of(content));
      }
      default ->
          new Generic(
              Pair.class, List.of(randomType(random, depth - 1), randomType(random, depth - 1)));
    };
  }

  /** Collections are empty once the depth is used up, which ends recursive types. */
  private static Object randomValue(Random random, TypeModel type, int depth) {
    int size = depth <= 0 ? 0 : random.nextInt(4);
    Function<TypeModel, Object> part = model -> randomValue(random, model, depth - 1);
    return switch (type) {
      case TypeModel.Scalar scalar -> SCALARS.get(scalar.type()).apply(random);
      case TypeModel.Enumeration names -> names.constant(any(random, names.names()));
      case TypeModel.Union union -> part.apply(any(random, union.variants()).model());
      case TypeModel.Adapter optional ->
          optional.fromSubstitute(random.nextBoolean() ? null : part.apply(optional.substitute()));
      case TypeModel.Struct struct ->
          struct.fromValues(
              struct.members().stream().map(TypeModel.Member::model).map(part).toArray());
      case TypeModel.Sequence sequence ->
          sequence.fromElements(Stream.generate(sequence::element).limit(size).map(part).toList());
      case TypeModel.Mapping map -> {
        List<Object> keys = Stream.generate(map::key).limit(size).map(part).distinct().toList();
        yield map.fromEntries(keys, keys.stream().map(_ -> part.apply(map.value())).toList());
      }
    };
  }

  private static <T> T any(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
