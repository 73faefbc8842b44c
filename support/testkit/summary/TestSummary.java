import java.io.File;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Prints the skipped tests of a build with their reasons, and then the totals. It exits with 1 if a
 * test has failed, or if the build has selected no test at all.
 *
 * <p>Run it in the project's root. Its first argument is the instant at which the build began, such as
 * {@code 2026-01-31T12:00:00Z}, so that it ignores the Surefire reports of earlier builds. An
 * optional second argument lists the tags that the build has excluded.
 */
public final class TestSummary {
  private static final int MAX_MODULE_DEPTH = 3;

  /** The number of skipped tests, by reason and class. */
  private final Map<String, Map<String, Integer>> skips = new TreeMap<>();

  private int total;
  private int failed;
  private int skipped;

  public static void main(String[] arguments) throws Exception {
    long startMillis = Instant.parse(arguments[0]).toEpochMilli();
    DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    TestSummary summary = new TestSummary();
    for (File report : reports(new File("."), MAX_MODULE_DEPTH).toList()) {
      if (report.lastModified() >= startMillis) {
        summary.add(parser.parse(report));
      }
    }
    if (arguments.length > 1 && !arguments[1].isEmpty()) {
      System.out.println("Tests with these tags belong to longer tiers: " + arguments[1]);
      System.out.println("Run them with .ci/run --all or -Psoak; see docs/testing.md.");
    }
    summary.print();
    System.exit(summary.total == 0 || summary.failed > 0 ? 1 : 0);
  }

  private static Stream<File> reports(File module, int depth) {
    Stream<File> own =
        children(new File(module, "target/surefire-reports"))
            .filter(file -> file.getName().matches("TEST-.*\\.xml"));
    return depth == 0
        ? own
        : Stream.concat(own, children(module).flatMap(child -> reports(child, depth - 1)));
  }

  private static Stream<File> children(File folder) {
    return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of);
  }

  private void add(Document report) {
    NodeList tests = report.getElementsByTagName("testcase");
    for (int i = 0; i < tests.getLength(); i++) {
      Element test = (Element) tests.item(i);
      total++;
      if (child(test, "failure") != null || child(test, "error") != null) {
        failed++;
      } else if (child(test, "skipped") != null) {
        skipped++;
        skips
            .computeIfAbsent(reason(child(test, "skipped")), reason -> new TreeMap<>())
            .merge(test.getAttribute("classname"), 1, Integer::sum);
      }
    }
  }

  private static Element child(Element test, String name) {
    return (Element) test.getElementsByTagName(name).item(0);
  }

  /** A disabled test has a message, whereas a failed assumption has a stack trace. */
  private static String reason(Element skip) {
    String text = skip.getAttribute("message") + "\n" + skip.getTextContent();
    return text.strip()
        .lines()
        .findFirst()
        .orElse("no reason was given")
        .replaceFirst("^(\\S+Exception: )?(Assumption failed: )?", "");
  }

  private void print() {
    skips.forEach((reason, classes) -> {
      System.out.println("Skipped: " + reason);
      classes.forEach((name, count) -> System.out.printf("%6d in %s%n", count, name));
    });
    if (total == 0) {
      System.out.println("No test has run. Check the name; tests tagged soak need -Psoak.");
    }
    System.out.printf(
        "%d passed, %d failed, %d skipped%n", total - failed - skipped, failed, skipped);
  }
}
