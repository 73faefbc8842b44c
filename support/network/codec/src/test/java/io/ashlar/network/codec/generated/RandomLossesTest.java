package io.ashlar.network.codec.generated;

import static io.ashlar.network.codec.generated.CompiledTypes.source;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.LossCheck;
import io.ashlar.network.codec.generated.RandomType.Kind;
import io.ashlar.network.codec.generated.RandomType.Member;
import io.ashlar.testkit.random.Seeds;
import java.lang.reflect.Type;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles random nested types, each with a version that lacks some of its parts, and checks random
 * values in both codecs: a {@link LossCheck} finds a part exactly if a real round trip through that
 * version changes the value.
 *
 * <p>Removed parts and fields without a default may be lost. The round trip therefore starts from a
 * third version, which lacks only those.
 */
@Tag("long")
@Tag("generated")
class RandomLossesTest {
  private static final int TYPES = 250;
  private static final int VALUES = 40;
  private static final List<Kind> ROOTS =
      List.of(Kind.RECORD, Kind.RECORD, Kind.BEAN, Kind.SEALED, Kind.ENUM, Kind.LIST, Kind.MAP);

  /** What the reader's version does with a part. */
  private enum Fate {
    KEPT,
    LACKED,
    REMOVED,
    REQUIRED_AND_DROPPED
  }

  /** By the name of a part, which is unique among all types. */
  private final Map<String, Fate> fates = new HashMap<>();

  private final Map<String, Kind> owners = new HashMap<>();
  private final Set<String> outcomes = new HashSet<>();
  private Random random;

  @TempDir Path folder;

  private record Version(RandomType type, Type java) {}

  @Seeds(value = 2, longTier = 1, quick = 1)
  void writeIsRejectedExactlyIfARoundTripChangesTheValue(long seed) throws Exception {
    random = new Random(seed);
    RandomTypes generator = new RandomTypes(random);
    List<RandomType> types = new ArrayList<>();
    while (types.size() < 3 * TYPES || rarestFateOfVariants() < 8) {
      RandomType writer = generator.type(ROOTS.get(random.nextInt(ROOTS.size())), 3);
      drawFates(writer, /* isMapKey= */ false);
      types.addAll(List.of(writer, withoutDiscardableParts(writer), readerOf(writer)));
    }

    try (URLClassLoader loader = CompiledTypes.compile(types, folder)) {
      for (int i = 0; i < types.size(); i += 3) {
        List<Version> versions = new ArrayList<>();
        for (int each = i; each < i + 3; each++) {
          Type java = loader.loadClass("V" + each).getDeclaredField("root").getGenericType();
          versions.add(new Version(types.get(each), java));
        }
        for (int count = 0; count < VALUES; count++) {
          Object value = withSomeDefaults(types.get(i), generator.value(types.get(i)));
          for (Codec codec : RandomTypesTest.CODECS) {
            check(codec, value, versions.get(0), versions.get(1), versions.get(2));
          }
        }
      }
    }

    assertThat(outcomes)
        .contains("lost in RECORD", "lost in BEAN", "lost in ENUM", "lost in SEALED", "nested")
        .contains("passes a check", "needs no check", "default")
        .contains("REMOVED in RECORD", "REMOVED in ENUM", "REMOVED in SEALED")
        .contains("REQUIRED_AND_DROPPED in RECORD");
  }

  private void check(Codec codec, Object value, Version writer, Version expected, Version reader)
      throws ReflectiveOperationException {
    Format<Object> written = codec.format(writer.java);
    Format<Object> kept = codec.format(expected.java);
    Format<Object> read = codec.format(reader.java);
    byte[] bytes = written.encode(CompiledTypes.create(writer.type, writer.java, value));
    byte[] before =
        kept.encode(
            CompiledTypes.create(expected.type, expected.java, discard(writer.type, value)));
    if (!survives(before, kept, kept)) {
      return; // Two dates of a set have become equal, which has nothing to do with versions.
    }
    LossCheck check =
        LossCheck.of(read, written.descriptionWithDefaults(), read.descriptionWithDefaults());

    String lost = check.lostPart(new ByteInput(bytes, 0, bytes.length));

    assertThat(lost == null)
        .as(() ->
            "%s finds %s in %s of%n%s%nfor%n%s"
                .formatted(codec, lost, value, source(writer.type), source(reader.type)))
        .isEqualTo(survives(before, kept, read));
    if (lost == null) {
      outcomes.add(check.isNeeded() ? "passes a check" : "needs no check");
    } else {
      String name = lost.substring(lost.lastIndexOf('.') + 1);
      assertThat(fates).containsEntry(name, Fate.LACKED);
      outcomes.add("lost in " + owners.get(name));
      outcomes.add(lost.equals(name) ? "at the root" : "nested");
    }
  }

  private static boolean survives(byte[] bytes, Format<Object> own, Format<Object> other) {
    try {
      byte[] converted = other.encode(other.decoderOf(own.descriptionWithDefaults()).decode(bytes));
      Object returned = own.decoderOf(other.descriptionWithDefaults()).decode(converted);
      return Arrays.equals(own.encode(returned), bytes);
    } catch (CodecException e) {
      return false;
    }
  }

  // Versions

  /** Keys lose no discardable part, because the values of merged keys would vanish with them. */
  private void drawFates(RandomType type, boolean isMapKey) {
    for (int i = 0; i < type.members().size(); i++) {
      Member member = type.members().get(i);
      boolean isField = isStruct(type);
      if (!type.name().isEmpty() && (isField || i > 0) && random.nextInt(3) <= (isField ? 0 : 1)) {
        boolean isRequired =
            isField && !member.hasDefault() && member.type().kind() != Kind.OPTIONAL;
        Fate fate =
            isRequired
                ? Fate.REQUIRED_AND_DROPPED
                : random.nextInt(3) == 0 ? Fate.REMOVED : Fate.LACKED;
        fates.put(member.name(), isMapKey && fate != Fate.LACKED ? Fate.KEPT : fate);
        owners.put(member.name(), type.kind());
      } else if (member.type() != null) {
        drawFates(member.type(), isMapKey || (type.kind() == Kind.MAP && i == 0));
      }
    }
  }

  private long rarestFateOfVariants() {
    return Stream.of(Fate.LACKED, Fate.REMOVED)
        .mapToLong(fate ->
            fates.keySet().stream()
                .filter(name -> owners.get(name) == Kind.SEALED && fates.get(name) == fate)
                .count())
        .min()
        .orElseThrow();
  }

  private static boolean isStruct(RandomType type) {
    return type.kind() == Kind.RECORD || type.kind() == Kind.BEAN;
  }

  private Fate fateOf(String name) {
    return fates.getOrDefault(name, Fate.KEPT);
  }

  private boolean isDiscardable(String name) {
    return fateOf(name) == Fate.REMOVED || fateOf(name) == Fate.REQUIRED_AND_DROPPED;
  }

  private RandomType withoutDiscardableParts(RandomType type) {
    return new RandomType(
        type.kind(),
        type.name(),
        type.members().stream()
            .filter(member -> !isDiscardable(member.name()))
            .map(each ->
                each.type() == null ? each : each.withType(withoutDiscardableParts(each.type())))
            .toList());
  }

  private RandomType readerOf(RandomType type) {
    List<Member> members = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    for (Member member : type.members()) {
      if (fateOf(member.name()) == Fate.REMOVED) {
        removed.add(member.name());
      } else if (fateOf(member.name()) == Fate.KEPT) {
        Member own = member.type() == null ? member : member.withType(readerOf(member.type()));
        members.add(!type.name().isEmpty() && random.nextInt(4) == 0 ? own.renamed() : own);
      }
    }
    if (!type.name().isEmpty()) {
      Collections.shuffle(members, random);
    }
    return new RandomType(type.kind(), type.name(), members, removed);
  }

  // Values

  /** Gives most of the fields that the reader lacks their defaults, as a rollout does. */
  private Object withSomeDefaults(RandomType type, Object value) {
    return rewrite(
        type,
        value,
        (field, own) -> {
          if (fateOf(field.name()) != Fate.LACKED || random.nextInt(4) == 0) {
            return withSomeDefaults(field.type(), own);
          }
          outcomes.add("default");
          return field.hasDefault() && field.explicitDefault() != null
              ? field.explicitDefault()
              : RandomTypesTest.emptyValueOf(field.type());
        },
        this::withSomeDefaults);
  }

  /** Replaces the discardable constants and variants with null. */
  private Object discard(RandomType type, Object value) {
    Object name = value instanceof Map.Entry<?, ?> variant ? variant.getKey() : value;
    boolean isChoice = type.kind() == Kind.ENUM || type.kind() == Kind.SEALED;
    if (isChoice && name != null && isDiscardable((String) name)) {
      outcomes.add("REMOVED in " + type.kind());
      return null;
    }
    return rewrite(
        type,
        value,
        (field, own) -> {
          outcomes.add(fateOf(field.name()) + " in " + type.kind());
          return discard(field.type(), own);
        },
        this::discard);
  }

  /** Copies a value in the neutral form, with its fields and its other parts converted. */
  private static Object rewrite(
      RandomType type,
      Object value,
      BiFunction<Member, Object, Object> fields,
      BiFunction<RandomType, Object, Object> parts) {
    if (value == null) {
      return null;
    }
    return switch (type.kind()) {
      case SCALAR, ENUM -> value;
      case OPTIONAL -> parts.apply(type.part(0), value);
      case RECORD, BEAN -> {
        Map<String, Object> copy = new HashMap<>();
        type.members()
            .forEach(each ->
                copy.put(each.name(), fields.apply(each, ((Map<?, ?>) value).get(each.name()))));
        yield copy;
      }
      case SEALED -> {
        Map.Entry<?, ?> variant = (Map.Entry<?, ?>) value;
        RandomType chosen = type.member((String) variant.getKey()).orElseThrow().type();
        yield Map.entry(variant.getKey(), parts.apply(chosen, variant.getValue()));
      }
      case COLLECTION, LIST, SET, ARRAY ->
          ((List<?>) value).stream().map(each -> parts.apply(type.part(0), each)).toList();
      case MAP ->
          ((List<?>) value)
              .stream()
                  .map(pair ->
                      IntStream.range(0, 2)
                          .mapToObj(i -> parts.apply(type.part(i), ((List<?>) pair).get(i)))
                          .toList())
                  .toList();
    };
  }
}
