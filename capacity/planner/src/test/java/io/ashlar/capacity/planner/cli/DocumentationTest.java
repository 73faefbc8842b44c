package io.ashlar.capacity.planner.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.planner.CapacityModel;
import io.ashlar.conventions.MarkdownSnippets;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The pages show what the code does: Java that is compiled, and commands with their output. */
class DocumentationTest {
  private static final Pattern CONSOLE =
      Pattern.compile("```console\\n\\$ capacity (.*)\\n((?s:.*?))```");

  @Test
  @Tag("long")
  void showsTheOutputOfEachCommand() throws IOException {
    int commands = 0;
    for (Path page : pages()) {
      List<MatchResult> blocks = CONSOLE.matcher(Files.readString(page)).results().toList();
      for (MatchResult block : blocks) {
        assertThat(output(block.group(1)))
            .as(page + ": capacity " + block.group(1))
            .isEqualTo(block.group(2));
        commands++;
      }
    }
    assertThat(commands).isPositive();
  }

  /** After a change of the model or of the drawing: run microblog --svg, and copy the picture. */
  @Test
  void showsTheDiagramOfTheModel() {
    assertThat(MarkdownSnippets.moduleDirectory().resolve("docs/microblog.svg"))
        .usingCharset(UTF_8)
        .hasContent(CapacityModel.named("microblog").toDiagram());
  }

  @Test
  @Tag("long")
  void showsThePicturesOfTheModels() {
    Path docs = MarkdownSnippets.moduleDirectory().resolve("docs");
    Map<String, String> charts = CapacityModel.named("microblog").toCharts();

    assertThat(docs.resolve("tornado.svg"))
        .usingCharset(UTF_8)
        .hasContent(charts.get("What moves cost of ownership"));
    assertThat(docs.resolve("forecast.svg"))
        .usingCharset(UTF_8)
        .hasContent(charts.get("stored by month"));
    assertThat(docs.resolve("cdn.svg"))
        .usingCharset(UTF_8)
        .hasContent(CapacityModel.named("cdn").toDiagram());
  }

  private static List<Path> pages() throws IOException {
    Path module = MarkdownSnippets.moduleDirectory();
    List<Path> pages = new ArrayList<>(List.of(module.resolve("README.md")));
    pages.add(module.resolve("../../docs/course/cdn.md"));
    try (Stream<Path> docs = Files.list(module.resolve("docs"))) {
      docs.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
    }
    return pages;
  }

  /** Runs a command as from the root of the project. */
  private static String output(String line) {
    StringWriter out = new StringWriter();
    CommandLine command = CapacityApp.commandLine();
    command.setOut(new PrintWriter(out, true));
    command.setErr(new PrintWriter(out, true));
    String module = MarkdownSnippets.moduleDirectory().toString();
    List<String> arguments = new ArrayList<>();
    for (String word : line.split(" ", -1)) {
      arguments.add(word.replace("capacity/planner", module));
    }
    command.execute(arguments.toArray(new String[0]));
    return out.toString().replace(module, "capacity/planner");
  }
}
