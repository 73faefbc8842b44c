package io.ashlar.network.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.network.bytes.ByteInput;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

@ParameterizedClass
@MethodSource("codecs")
class LossCheckTest {
  interface Older {
    enum Plan {
      FREE,
      @Default
      OTHER
    }

    sealed interface Payment {}

    record Cash() implements Payment {}

    record Item(String name) {}

    record User(List<Item> items, Map<Plan, Payment> payments) {}
  }

  interface Newer {
    enum Plan {
      GOLD,
      FREE,
      @Default
      OTHER
    }

    sealed interface Payment {}

    record Card(String number) implements Payment {}

    record Cash() implements Payment {}

    record Item(@Default("1") int count, String name) {}

    record User(Optional<String> phone, List<Item> items, Map<Plan, Payment> payments) {}
  }

  record Required(int count, String name) {}

  @Removed("count")
  record Slim(String name) {}

  @Removed("count")
  static class Parent {}

  static final class Child extends Parent {
    String name;
  }

  @Removed("name")
  record Reused(String name) {}

  @Removed("count")
  record Annotated(String name, Optional<String> note) {}

  record Tree(List<Tree> children) {}

  record MarkedTree(List<MarkedTree> children, @Default boolean isMarked) {}

  private final Codec codec;

  LossCheckTest(Codec codec) {
    this.codec = codec;
  }

  static List<Codec> codecs() {
    return List.of(CompactCodec.ofDefaults(), JsonCodec.ofDefaults());
  }

  @Test
  void valueThatUsesNoNewPartLosesNothing() {
    assertThat(lostPart(user(null, 1, Newer.Plan.FREE, new Newer.Cash()), Older.User.class))
        .isNull();
  }

  @Test
  void namesTheFieldConstantOrVariantThatTheReaderLacks() {
    Newer.Payment cash = new Newer.Cash();

    assertThat(
            List.of(
                user("555", 1, Newer.Plan.FREE, cash),
                user(null, 0, Newer.Plan.FREE, cash),
                user(null, 1, Newer.Plan.GOLD, cash),
                user(null, 1, Newer.Plan.FREE, new Newer.Card("42"))))
        .map(user -> lostPart(user, Older.User.class))
        .containsExactly("phone", "items.count", "payments.GOLD", "payments.Card");
  }

  @Test
  void followsARecursiveType() {
    MarkedTree leaf = new MarkedTree(List.of(), true);
    MarkedTree root = new MarkedTree(List.of(new MarkedTree(List.of(leaf), false)), false);

    assertThat(lostPart(root, Tree.class)).isEqualTo("children.children.isMarked");
  }

  @Test
  void laterVersionNeedsNoCheck() {
    assertThat(check(Older.User.class, Newer.User.class).isNeeded()).isFalse();
    assertThat(check(Newer.User.class, Newer.User.class).isNeeded()).isFalse();
    assertThat(check(Newer.User.class, Older.User.class).isNeeded()).isTrue();
  }

  @Test
  void removedFieldAndFieldWithoutADefaultMayBeLost() {
    assertThat(check(Newer.Item.class, Slim.class).isNeeded()).isFalse();
    assertThat(check(Newer.Item.class, Child.class).isNeeded()).isFalse();
    assertThat(check(Required.class, Older.Item.class).isNeeded()).isFalse();
  }

  @Test
  void writerThatHasNotDescribedItsDefaultsIsNeverRejected() {
    byte[] writer = codec.format(Newer.User.class).description();
    Format<Older.User> reader = codec.format(Older.User.class);

    assertThat(LossCheck.of(reader, writer, reader.descriptionWithDefaults()).isNeeded()).isFalse();
    assertThat(LossCheck.of(reader, new byte[0], reader.descriptionWithDefaults()).isNeeded())
        .isFalse();
  }

  @Test
  void defaultsOnlyExtendTheDescription() {
    Format<Newer.User> format = codec.format(Newer.User.class);

    assertThat(format.descriptionWithDefaults()).startsWith(format.description());
    assertThat(format.decoderOf(format.descriptionWithDefaults())).isSameAs(format);
  }

  @Test
  void truncatedValueCanBeOverwritten() {
    byte[] bytes =
        codec.format(Newer.User.class).encode(user(null, 1, Newer.Plan.FREE, new Newer.Cash()));
    LossCheck check = check(Newer.User.class, Older.User.class);

    for (int length : List.of(0, 1, bytes.length / 2, bytes.length - 1)) {
      assertThat(check.lostPart(new ByteInput(Arrays.copyOf(bytes, length), 0, length))).isNull();
    }
  }

  /** A store checks a value against versions that have not written it. */
  @Test
  void jsonOfAThirdVersionIsSkippedWhereItDoesNotFit() {
    Codec json = JsonCodec.ofDefaults();
    Format<Older.User> reader = json.format(Older.User.class);
    LossCheck check =
        LossCheck.of(
            reader,
            json.format(Newer.User.class).descriptionWithDefaults(),
            reader.descriptionWithDefaults());
    byte[] text =
        "{\"other\":[{}],\"items\":7,\"payments\":[3,[\"BLUE\",{\"Gift\":{}}]],\"phone\":\"5\"}"
            .getBytes(UTF_8);

    assertThat(check.lostPart(new ByteInput(text, 0, text.length))).isEqualTo("phone");
  }

  @Test
  void removedNameCannotBeReused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.format(Reused.class))
        .withMessageContaining("Reused lists name in @Removed");
  }

  @Test
  void removedFieldIsNotMistakenForARenamedOne() {
    JsonCodec json = JsonCodec.ofDefaults();
    byte[] stored = json.storageFormat(Newer.Item.class).encode(new Newer.Item(2, "tea"));

    assertThat(json.storageFormat(Annotated.class).decode(stored))
        .isEqualTo(new Annotated("tea", Optional.empty()));
  }

  private static Newer.User user(String phone, int count, Newer.Plan plan, Newer.Payment payment) {
    return new Newer.User(
        Optional.ofNullable(phone),
        List.of(new Newer.Item(1, "nuts"), new Newer.Item(count, "tea")),
        Map.of(plan, payment));
  }

  private LossCheck check(Class<?> writer, Class<?> reader) {
    Format<?> own = codec.format(reader);
    return LossCheck.of(
        own, codec.format(writer).descriptionWithDefaults(), own.descriptionWithDefaults());
  }

  private String lostPart(Object value, Class<?> reader) {
    byte[] bytes = codec.format((Type) value.getClass()).encode(value);
    return check(value.getClass(), reader).lostPart(new ByteInput(bytes, 0, bytes.length));
  }
}
