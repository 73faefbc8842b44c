package io.ashlar.network.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The classes are compiled here, because the result depends on the compiler's options. */
class ConstructorsTest {
  private static final String WITH_NAMES = "-parameters";
  private static final String WITHOUT_NAMES = "-g:none";
  private static final String ANN = "{\"email\":\"ann@example.com\",\"name\":\"Ann\"}";
  private static final String SWAPPED =
      """
      final String email; final String name;
      Contact(String name, String email) { this.name = name; this.email = checked(email); }
      """;
  private static final String OTHER_TYPES =
      """
      final String email; final int age;
      Contact(@Default("18") int age, String email) { this.age = age; this.email = checked(email); }
      """;

  @TempDir Path folder;
  @AutoClose private URLClassLoader loader;

  @Test
  void eachFieldReachesTheParameterOfItsName() throws Exception {
    assertThat(roundTrip(compile(SWAPPED, WITH_NAMES), ANN)).isEqualTo(ANN);
  }

  @Test
  void parameterWithAnotherNameGetsTheRemainingField() throws Exception {
    Type type =
        compile(
            """
            final String email; final String name;
            Contact(String title, String email) { name = title; this.email = checked(email); }
            """,
            WITH_NAMES);

    assertThat(roundTrip(type, ANN)).isEqualTo(ANN);
  }

  @Test
  void namedParametersMayHaveAnyOrderAndKeepTheirDefaults() throws Exception {
    assertThat(roundTrip(compile(OTHER_TYPES, WITH_NAMES), "{\"email\":\"a@b\"}"))
        .isEqualTo("{\"email\":\"a@b\",\"age\":18}");
  }

  @Test
  void withoutNamesParametersHaveTheOrderOfTheFields() throws Exception {
    Type type =
        compile(
            SWAPPED.replace("String name, String email", "String email, String name"),
            WITHOUT_NAMES);

    assertThat(roundTrip(type, ANN)).isEqualTo(ANN);
  }

  @Test
  void rejectionByAConstructorWithoutNamesMentionsTheOptions() throws Exception {
    Type type = compile(SWAPPED, WITHOUT_NAMES);

    assertThatThrownBy(() -> roundTrip(type, ANN))
        .isInstanceOf(CodecException.class)
        .hasMessageContainingAll("not an address: Ann", "-parameters", "jlink --strip-debug");
  }

  @Test
  void rejectionByAConstructorWithNamesBlamesOnlyTheValue() throws Exception {
    Type type = compile(SWAPPED, WITH_NAMES);

    assertThatThrownBy(() -> roundTrip(type, ANN.replace('@', '.')))
        .hasMessage("cannot create a Contact: not an address: ann.example.com");
  }

  @Test
  void otherOrderOfTypesIsRejectedWithoutNames() throws Exception {
    Type type = compile(OTHER_TYPES, WITHOUT_NAMES);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> CompactCodec.ofDefaults().format(type))
        .withMessageContaining("-parameters");
  }

  /** Passes a document through both codecs. */
  private static String roundTrip(Type type, String document) {
    Format<Object> json = JsonCodec.ofDefaults().format(type);
    Format<Object> compact = CompactCodec.ofDefaults().format(type);
    Object value = compact.decode(compact.encode(json.decode(document.getBytes(UTF_8))));
    return new String(json.encode(value), UTF_8);
  }

  private Type compile(String members, String option) throws Exception {
    String source =
        """
        import io.ashlar.network.codec.Default;
        final class Contact {
          %s
          static String checked(String email) {
            if (!email.contains("@")) throw new IllegalArgumentException("not an address: " + email);
            return email;
          }
        }
        """
            .formatted(members);
    Path file = Files.writeString(folder.resolve("Contact.java"), source);
    Path codec = Path.of(Codec.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-proc:none",
                    option,
                    "-cp",
                    codec.toString(),
                    file.toString()))
        .isZero();
    loader = new URLClassLoader(new URL[] {folder.toUri().toURL()});
    return loader.loadClass("Contact");
  }
}
