package io.ashlar.loadbalancer.proxy.config;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.ConstructNode;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/**
 * Parses YAML into maps, lists and {@link Scalar}s.
 *
 * <p>SnakeYAML's exceptions quote the lines around an error, which may hold a secret. They never
 * leave this class, not even as a cause.
 */
final class YamlReader {
  private static final int MAX_CHARACTERS = 1 << 20;

  /**
   * Matches the prefixes of SnakeYAML's error messages that are safe to show, because they quote
   * nothing from the file.
   */
  private static final Pattern SAFE_MESSAGE_PREFIX =
      Pattern.compile(
          String.join(
              "|",
              "expected ',' or '[]}]'",
              "expected <block end>",
              "expected the node content",
              "could not find expected ':'",
              "(mapping values|mapping keys|sequence entries) are not allowed here",
              "found (unexpected end of stream|duplicate key|undefined alias|unknown escape character)",
              "found character '\\\\t\\(TAB\\)'"));

  private YamlReader() {}

  /**
   * A key or a value with its place in the file. Only the text counts for equality, so that
   * duplicate keys are found.
   */
  record Scalar(String text, String place, boolean isQuoted) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Scalar scalar && text.equals(scalar.text);
    }

    @Override
    public int hashCode() {
      return text.hashCode();
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /**
   * Returns the root of a document.
   *
   * @throws IllegalArgumentException if the syntax is invalid
   */
  static Object read(String yaml) {
    if (yaml.length() > MAX_CHARACTERS) {
      throw new IllegalArgumentException(
          "the file has more than " + MAX_CHARACTERS + " characters");
    }
    // Scalars stay text, because 1.10 in a header is not the number 1.1.
    ConstructNode scalar =
        node ->
            new Scalar(
                ((ScalarNode) node).getValue(),
                placeOf(node.getStartMark()),
                !((ScalarNode) node).isPlain());
    LoadSettings options =
        LoadSettings.builder()
            .setSchema(new FailsafeSchema())
            .setTagConstructors(
                Map.of(
                    Tag.NULL, node -> node == null ? "" : scalar.construct(node), Tag.STR, scalar))
            .setMaxAliasesForCollections(0)
            .build();
    try {
      return Objects.requireNonNullElse(new Load(options).loadFromString(yaml), "");
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(describe(e) + noBreakSpaceHint(yaml));
    } catch (StackOverflowError e) {
      throw new IllegalArgumentException("the file is nested too deeply", e);
    }
  }

  /** Text that is copied from a web page looks right, but YAML needs a plain space. */
  private static String noBreakSpaceHint(String yaml) {
    int colon = yaml.indexOf(":\u00a0");
    return colon < 0
        ? ""
        : "; line "
            + yaml.substring(0, colon + 1).lines().count()
            + " has a no-break space after a colon, so type that space again";
  }

  private static String describe(RuntimeException failure) {
    if (failure instanceof ReaderException unreadable) {
      return "character " + (unreadable.getPosition() + 1) + " is not allowed in YAML";
    }
    if (!(failure instanceof MarkedYamlEngineException marked)) {
      return "the file has an unsupported tag or escape sequence, or an alias of a list or map";
    }
    Matcher problem = SAFE_MESSAGE_PREFIX.matcher(marked.getProblem());
    return placeOf(marked.getProblemMark())
        + ": "
        + (problem.lookingAt()
            ? problem.group()
            : "invalid YAML (a value with special characters needs quotes)")
        + (marked.getContextMark().isPresent()
            ? ", in the part that begins at " + placeOf(marked.getContextMark())
            : "");
  }

  private static String placeOf(Optional<Mark> mark) {
    return mark.map(at -> "line " + (at.getLine() + 1) + ", column " + (at.getColumn() + 1))
        .orElse("an unknown line");
  }
}
