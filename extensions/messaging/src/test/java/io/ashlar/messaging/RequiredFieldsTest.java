package io.ashlar.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jackson's own defaults would read each of the rejected documents with nulls and zeros. */
class RequiredFieldsTest {
  private static final Serializer LENIENT = Serializer.json(new ObjectMapper());

  record Line(@JsonAlias("sku") String itemId, @JsonProperty("n") int count) {}

  record Cart(
      @Nullable List<Line> list,
      @Nullable Set<Line> set,
      @Nullable Map<String, Line> map,
      Line @Nullable [] array,
      @Nullable Bean bean) {}

  record Wish(Optional<Line> line) {}

  static class Bean {
    public String name;
    public boolean isGift;
    public String currency = "EUR";
    int cachedHashCode;
  }

  private static <T> T read(Serializer serializer, String json, Class<T> type) {
    return serializer.deserialize(json.replace('\'', '"').getBytes(UTF_8), type);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'list': [{'n': 1}]}",
        "{'list': [{'itemId': 'a', 'n': null}]}",
        "{'set': [{'itemId': 'a', 'n': 0}, {'itemId': 'b'}]}",
        "{'map': {'a': {'n': 1}}}",
        "{'array': [{'itemId': 'a'}]}",
        "{'bean': {'isGift': true}}",
        "{'bean': {'name': 'a'}}"
      })
  void rejectsAMissingFieldAtAnyDepth(String json) {
    assertThatThrownBy(() -> read(LENIENT, json, Cart.class))
        .isInstanceOf(InvalidMessageException.class)
        .hasMessageContaining("the required field");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{'list': [{'sku': null, 'n': 0}, null]}",
        "{'set': [{'itemId': 'a', 'n': 1}, {'itemId': 'b', 'n': '0'}]}",
        "{'bean': {'name': null, 'isGift': false}}"
      })
  void acceptsExplicitNullsZerosAndDeclaredDefaults(String json) {
    assertThat(read(LENIENT, json, Cart.class)).isNotNull();
  }

  @Test
  void fieldInAnotherNamingStyleIsReadOnlyByAMapperWithThatStyle() {
    Serializer snakeCase =
        Serializer.json(
            new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE));

    assertThat(read(snakeCase, "{'item_id': null, 'n': 1}", Line.class))
        .isEqualTo(new Line(null, 1));
    assertThatThrownBy(
            () -> read(Serializer.json(), "{'line': {'item_id': 'a', 'n': 1}}", Wish.class))
        .hasMessageContaining("Line.itemId is missing among [item_id, n]");
  }

  @Test
  void formatThatNeedsASchemaIsNotChecked() {
    Serializer binary =
        Serializer.of(
            value -> new byte[0],
            (bytes, type) ->
                type.getDeclaredConstructor(String.class, int.class).newInstance(null, 0));

    assertThat(binary.deserialize(new byte[0], Line.class)).isEqualTo(new Line(null, 0));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
  static class Account {
    private boolean isActive;

    public boolean isActive() {
      return isActive;
    }

    public void setActive(boolean active) {
      isActive = active;
    }
  }

  @Test
  void findsAFieldInsideAWrapperAndUnderTheNameOfItsAccessors() {
    assertThat(read(LENIENT, "{'Account': {'active': false}}", Account.class).isActive()).isFalse();
    assertThatThrownBy(() -> read(LENIENT, "{'Account': {}}", Account.class))
        .hasMessageContaining("Account.isActive");
  }

  static class Parcel {
    @JsonUnwrapped(prefix = "to_")
    public Bean receiver;

    public Map<Double, Line> byWeight = Map.of();
  }

  @Test
  void findsAFieldThatIsUnwrappedOrBelowAConvertedMapKey() {
    String receiver = "'to_name': null, 'to_isGift': false";

    assertThat(read(LENIENT, "{" + receiver + "}", Parcel.class).receiver.name).isNull();
    assertThatThrownBy(() -> read(LENIENT, "{'to_name': 'a'}", Parcel.class))
        .hasMessageContaining("isGift");
    assertThatThrownBy(
            () -> read(LENIENT, "{" + receiver + ", 'byWeight': {'1': {'n': 1}}}", Parcel.class))
        .hasMessageContaining("itemId");
  }

  static class Transfer {
    public String iban;
    public long cents;
    public Line line;
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  abstract static class TransferNames {
    @JsonProperty("to")
    String iban;

    @JsonProperty("amount")
    long cents;

    @JsonProperty("for")
    Line line;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'amount': 1, 'for': {'sku': 'a', 'n': 1}}",
        "{'to': 'DE1', 'for': {'sku': 'a', 'n': 1}}",
        "{'to': 'DE1', 'amount': 1, 'for': {'sku': 'a'}}"
      })
  void findsAMissingFieldThatAMixInHasRenamed(String json) {
    Serializer renaming =
        Serializer.json(new ObjectMapper().addMixIn(Transfer.class, TransferNames.class));
    String complete = "{'to': 'DE1', 'amount': 0, 'for': {'sku': 'a', 'n': 0}}";

    assertThat(read(renaming, complete, Transfer.class).cents).isZero();
    assertThatThrownBy(() -> read(renaming, json, Transfer.class))
        .hasMessageContaining("the required field");
  }

  /** Has a flat format of its own, whose reader tolerates absent members. */
  record FlatWish(Line line) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static FlatWish parse(Map<String, String> members) {
      return new FlatWish(new Line(members.get("article"), 1));
    }

    @JsonValue
    Map<String, String> format() {
      return Collections.singletonMap("article", line.itemId());
    }
  }

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  record Point(int x, int y) {}

  @Test
  void findsAMissingFieldInACustomFormat() {
    assertThat(read(LENIENT, "{'article': 'a'}", FlatWish.class).line().itemId()).isEqualTo("a");
    assertThat(read(LENIENT, "[1, 0]", Point.class)).isEqualTo(new Point(1, 0));

    assertThatThrownBy(() -> read(LENIENT, "{}", FlatWish.class))
        .hasMessageContaining("Line.itemId");
    assertThatThrownBy(() -> read(LENIENT, "[1]", Point.class))
        .hasMessageContaining("lacks required fields");
  }
}
