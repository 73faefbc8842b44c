package io.ashlar.contracts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each table on a library's page of options lists exactly the options of its builder. */
class OptionTablesTest {
  private static final Pattern SOURCE = Pattern.compile("src/main/java/([\\w/]+)\\.java");
  private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\| `([\\w`, ]+)` \\|");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cache",
        "resilience",
        "loadbalancer",
        "storage-btree",
        "storage-lsm",
        "rpc",
        "raft",
        "distributed-kv"
      })
  void tableListsEachOptionOfItsBuilderOnce(String library)
      throws IOException, ClassNotFoundException {
    Path page = MarkdownSnippets.moduleDirectory().resolve("../../" + library + "/docs/options.md");
    List<String> sections = Stream.of(Files.readString(page).split("\n## ", -1)).skip(1).toList();

    assertThat(sections).isNotEmpty();
    for (String section : sections) {
      Matcher source = SOURCE.matcher(section);
      assertThat(source.find()).as("the heading links to a builder: %s", section).isTrue();
      Class<?> builder = Class.forName(source.group(1).replace('/', '.'));

      assertThat(
              FIRST_CELL
                  .matcher(section)
                  .results()
                  .flatMap(cell -> Stream.of(cell.group(1).split("`, `", -1))))
          .as("the options of %s in %s", builder.getSimpleName(), library)
          .containsExactlyInAnyOrderElementsOf(optionsOf(builder));
    }
  }

  /** An option is a public method that returns its builder. */
  private static List<String> optionsOf(Class<?> builder) {
    return Stream.of(builder.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .filter(method -> !Modifier.isStatic(method.getModifiers()) && !method.isBridge())
        .filter(method -> method.getReturnType() == builder)
        .map(Method::getName)
        .distinct()
        .toList();
  }
}
