package io.ashlar.capacity.planner.yaml;

import io.ashlar.capacity.planner.InputFileException;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * A value of a YAML file: a scalar, a list or a map.
 *
 * <p>Aliases of lists and maps are rejected. A few of them, each repeating the one before, describe
 * more values than fit into memory (the "billion laughs"), and no file of this module needs them.
 */
public final class YamlValue {
  private static final int MAX_CHARACTERS = 1 << 20;

  private static final int MAX_DEPTH = 32;

  private final String file;
  private final Node node;

  private YamlValue(String file, Node node) {
    this.file = file;
    this.node = node;
  }

  /**
   * Reads a file.
   *
   * @param file its name, for messages
   * @param text its content, at most a million characters
   * @throws InputFileException if it is empty or not valid YAML
   */
  public static YamlValue parse(String file, String text) {
    LoadSettings settings =
        LoadSettings.builder().setLabel(file).setCodePointLimit(MAX_CHARACTERS).build();
    try {
      checkStructure(file, new ParserImpl(settings, new StreamReader(settings, text)));
      Node root =
          new Composer(settings, new ParserImpl(settings, new StreamReader(settings, text)))
              .getSingleNode()
              .orElseThrow(() -> new InputFileException(file, 1, 1, "the file is empty"));
      return new YamlValue(file, root);
    } catch (MarkedYamlEngineException e) {
      int colon = text.indexOf(":\u00a0");
      if (colon >= 0) {
        throw errorAt(file, text, colon + 1, "YAML needs a plain space here, not a no-break space");
      }
      // Some of SnakeYAML's messages begin with "but", and only make sense after their context.
      String problem =
          e.getProblem().startsWith("but ")
              ? e.getContext() + ", " + e.getProblem()
              : e.getProblem();
      throw error(file, e.getProblemMark(), 0, problem);
    } catch (ReaderException e) {
      throw errorAt(
          file,
          text,
          Math.max(0, text.indexOf(e.getCodePoint())),
          String.format(Locale.ROOT, "the character U+%04X is not allowed", e.getCodePoint()));
    } catch (YamlEngineException | IllegalArgumentException | IndexOutOfBoundsException e) {
      // SnakeYAML throws the last two types for malformed escape sequences and surrogates.
      throw new InputFileException(file, 1, 1, "the file is not valid YAML: " + e.getMessage());
    }
  }

  private static InputFileException errorAt(String file, String text, int index, String problem) {
    int line = (int) (text.substring(0, index) + " ").lines().count();
    return new InputFileException(file, line, index - text.lastIndexOf('\n', index), problem);
  }

  /** Rejects aliases of collections, and nesting that would overflow the composer's stack. */
  private static void checkStructure(String file, Iterator<Event> events) {
    Set<Anchor> collections = new HashSet<>();
    int depth = 0;
    while (events.hasNext()) {
      Event event = events.next();
      if (event instanceof CollectionStartEvent start) {
        start.getAnchor().ifPresent(collections::add);
        if (++depth > MAX_DEPTH) {
          throw error(file, event.getStartMark(), 0, "more than " + MAX_DEPTH + " nested levels");
        }
      } else if (event instanceof CollectionEndEvent) {
        depth--;
      } else if (event instanceof AliasEvent alias && collections.contains(alias.getAlias())) {
        throw error(file, event.getStartMark(), 0, "aliases of lists and maps are not supported");
      }
    }
  }

  private static InputFileException error(
      String file, Optional<Mark> start, int offset, String problem) {
    return new InputFileException(file, line(start), column(start) + offset, problem);
  }

  public int column() {
    return column(node.getStartMark());
  }

  private static int column(Optional<Mark> start) {
    return start.map(mark -> mark.getColumn() + 1).orElse(1);
  }

  public int line() {
    return line(node.getStartMark());
  }

  private static int line(Optional<Mark> start) {
    return start.map(mark -> mark.getLine() + 1).orElse(1);
  }

  public boolean isText() {
    return node instanceof ScalarNode;
  }

  public boolean isMap() {
    return node instanceof MappingNode;
  }

  /** {@return an exception about this value} */
  public InputFileException error(String problem) {
    return error(file, node.getStartMark(), 0, problem);
  }

  /** {@return an exception about a character of this text, or its start if it spans lines} */
  public InputFileException error(int index, String problem) {
    if (node instanceof ScalarNode scalar && line(node.getEndMark()) == line()) {
      return error(file, node.getStartMark(), index + (scalar.isPlain() ? 0 : 1), problem);
    }
    return error(problem);
  }

  public String text() {
    if (node instanceof ScalarNode scalar) {
      return scalar.getValue().strip();
    }
    throw error("a single value is expected here, not a " + (isMap() ? "map" : "list"));
  }

  /** {@return whether the text is {@code true}} */
  public boolean flag() {
    String value = text();
    if (!value.matches("(?i)true|false")) {
      throw error("'" + value + "' must be true or false");
    }
    return Boolean.parseBoolean(value);
  }

  /** {@return the values of a list; a single value is a list of one} */
  public List<YamlValue> list() {
    if (node instanceof SequenceNode sequence) {
      return sequence.getValue().stream().map(item -> new YamlValue(file, item)).toList();
    }
    if (isText()) {
      return List.of(this);
    }
    throw error("a list is expected here");
  }

  /**
   * Returns the values of a map by key, in file order.
   *
   * @throws InputFileException if this is not a map, or has a duplicate key
   */
  public Map<String, YamlValue> map() {
    if (!(node instanceof MappingNode mapping)) {
      throw error(
          "a map (name: value) is expected here" + (isText() ? ", not '" + text() + "'" : ""));
    }
    Map<String, YamlValue> values = new LinkedHashMap<>();
    for (NodeTuple tuple : mapping.getValue()) {
      YamlValue key = new YamlValue(file, tuple.getKeyNode());
      YamlValue value = new YamlValue(file, tuple.getValueNode());
      // YAML reads "{size: 1,000}" as "size: 1" followed by a key "000" without a value.
      if (key.text().matches("\\d{3}\\b.*") && value.isText() && value.text().isEmpty()) {
        throw key.error(
            "within braces a comma ends the value: write 1_000 or put \"1,000\" in quotation marks");
      }
      YamlValue earlier = values.put(key.text(), value);
      if (earlier != null) {
        throw key.error("'" + key.text() + "' is already defined in line " + earlier.line());
      }
    }
    return values;
  }
}
