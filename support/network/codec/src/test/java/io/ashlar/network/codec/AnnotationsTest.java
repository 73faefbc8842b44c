package io.ashlar.network.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Annotations that would silently change what a value means are rejected with their type. */
class AnnotationsTest {
  private static final CompactCodec CODEC = CompactCodec.ofDefaults();

  static class Paged {
    @Default int pageSize = 20;
  }

  static class Scoped {
    final String text;
    @Default String scope = "public";

    Scoped(String text) {
      this.text = text;
    }
  }

  static class Tagged {
    @Default List<String> tags = List.of("new");
  }

  static class Inherited extends Paged {}

  static class Consistent {
    @Default("0")
    int pageSize = 20;

    @Default long offset = 0;
    @Default String scope;
    @Default List<String> tags;
    @Default Collection<String> names = new HashSet<>();
    @Default Map<String, String> labels = new TreeMap<>();
    @Default Optional<String> note = Optional.empty();
  }

  @Test
  void plainDefaultThatContradictsItsInitializerIsRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CODEC.format(Paged.class))
        .withMessageContainingAll("Paged.pageSize", "@Default(\"0\")", "@Default(\"20\")");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonCodec.ofDefaults().format(Scoped.class))
        .withMessageContainingAll("Scoped.scope", "@Nullable", "@Default(\"public\")");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CODEC.format(Tagged.class))
        .withMessageEndingWith("Remove the initializer to keep that meaning");
    assertThatIllegalArgumentException().isThrownBy(() -> CODEC.format(Inherited.class));
  }

  @Test
  void defaultThatIsSpelledOutOrAgreesWithItsInitializerIsAccepted() {
    Consistent decoded =
        JsonCodec.ofDefaults().format(Consistent.class).decode("{}".getBytes(UTF_8));

    assertThat(decoded.pageSize).isZero();
  }

  record Twins(int left, @StoredAs("left") int right) {}

  record Nameless(@StoredAs("") int value) {}

  enum Twice {
    OPEN,
    @StoredAs("OPEN")
    NEW
  }

  @Test
  void storedNameMustBeUniqueAndNotBlank() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CODEC.format(Twins.class))
        .withMessageContaining("stored as left");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CODEC.format(Twice.class))
        .withMessageContaining("stored as OPEN");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CODEC.format(Nameless.class))
        .withMessageContaining("has no name");
  }
}
