package io.ashlar.benchmarks.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Measures cases in rounds. The script {@code ./bench} parses the options, builds the class paths
 * and then starts this class.
 *
 * <p>The speed of a shared machine drifts, so times from different runs cannot be compared. Each
 * round therefore runs one fork of every library, in random order. Ashlar runs twice, and the
 * difference between its two medians shows the noise.
 */
public final class Bench {
  private static final int MIN_PUBLISHED_ROUNDS = 5;
  private static final String EARLIER_BUILD = "the earlier build";

  private final Path root;
  private final int rounds;
  private final @Nullable Path before;
  private final Path output;
  private final String origin;

  /** The columns of {@code peers.txt}, by SUITE/LIBRARY. */
  private final Map<String, String[]> libraries = new HashMap<>();

  private Bench(Path root, int rounds, @Nullable Path before) throws IOException {
    this.root = root;
    this.rounds = rounds;
    this.before = before;
    this.output = Files.createDirectories(root.resolve("benchmarks/target/results"));
    this.origin = rounds + (rounds == 1 ? " round, " : " rounds, ") + Provenance.describe(root);
    for (String[] columns : BenchmarkCase.readColumns(root.resolve("benchmarks/peers.txt"))) {
      libraries.put(columns[0], columns);
    }
  }

  /** Reads the repository, the rounds, an earlier checkout, whether to publish, and the cases. */
  public static void main(String[] arguments) throws InterruptedException {
    int rounds = arguments[1].matches("\\d{1,4}") ? Integer.parseInt(arguments[1]) : 0;
    Path before = arguments[2].isEmpty() ? null : Path.of(arguments[2]);
    boolean publish = Boolean.parseBoolean(arguments[3]);
    if (rounds < 1) {
      exit(2, "--rounds is " + arguments[1] + ", but must be a positive number.");
    }
    if (publish && rounds < MIN_PUBLISHED_ROUNDS) {
      exit(2, "--publish needs at least " + MIN_PUBLISHED_ROUNDS + " rounds.");
    }
    try {
      new Bench(Path.of(arguments[0]), rounds, before)
          .run(List.of(arguments).subList(4, arguments.length), publish);
    } catch (IOException e) {
      exit(1, e.toString());
    }
  }

  private static void exit(int status, String message) {
    System.err.println(message);
    System.exit(status);
  }

  private void run(List<String> names, boolean publish) throws IOException, InterruptedException {
    List<Comparison> results = new ArrayList<>();
    for (BenchmarkCase next : BenchmarkCase.readAll(root.resolve("benchmarks/cases.txt"))) {
      if (names.contains(next.name())) {
        System.err.printf(
            "[%d/%d] %s: %s%n",
            names.indexOf(next.name()) + 1, names.size(), next.name(), next.label());
        List<Comparison> rows;
        try {
          rows = compare(next);
        } catch (Contender.SkippedException e) {
          System.err.printf("%n  %s%n", e.getMessage());
          continue;
        }
        // A shorter run is only a first look, which should end in the promised time.
        if (rounds >= MIN_PUBLISHED_ROUNDS && rows.stream().anyMatch(Bench::callsForRepeat)) {
          System.err.println("  Ashlar's two runs disagree, so this case is repeated once.");
          rows = compare(next);
        }
        results.addAll(rows);
        // After each case, so that a run that fails or is stopped keeps what it has measured.
        Files.writeString(output.resolve("results.md"), ResultTable.of(results));
        if (publish) {
          List<Comparison> published =
              rows.stream().filter(row -> !row.peer().equals(EARLIER_BUILD)).toList();
          new PublishedResults(root).replace(next.name(), published);
        }
      }
    }
    if (results.isEmpty()) {
      return;
    }
    Path chart = Files.writeString(output.resolve("ratios.svg"), Charts.ratios(results));
    System.out.printf(
        "%n%sA ratio above 1 means that Ashlar is better.%n%nChart: %s%n",
        ResultTable.of(results), chart);
  }

  /** A tail latency and a cold JVM are noisy even on a quiet machine, and in a second run. */
  private static boolean callsForRepeat(Comparison row) {
    return row.isNoisy() && !row.isTailLatency() && !row.variant().equals("cold");
  }

  private List<Comparison> compare(BenchmarkCase measured)
      throws IOException, InterruptedException {
    List<Contender> peers = new ArrayList<>();
    for (String library : measured.libraries()) {
      peers.add(new Contender(columnsOf(measured, library)[1], library, root));
    }
    Contender ours = peers.remove(0);
    Contender oursAgain = new Contender(ours.title() + " again", ours.library(), root);
    if (peers.isEmpty()) {
      peers.add(ours); // Gives a row that has only Ashlar's result.
    }
    if (before != null) {
      peers.add(new Contender(EARLIER_BUILD, ours.library(), before));
    }
    List<Contender> all = new ArrayList<>(List.of(ours, oursAgain));
    peers.stream().filter(peer -> !peer.equals(ours)).forEach(all::add);
    Map<Contender, List<Score>> scores = runRounds(measured, all);

    List<Comparison> rows = new ArrayList<>();
    for (String variant : variants(scores, ours)) {
      for (Contender peer : peers) {
        rows.add(
            Comparison.of(
                    measured,
                    select(scores, ours, variant),
                    select(scores, oursAgain, variant),
                    peer.equals(ours) ? "" : peer.title(),
                    select(scores, peer, variant),
                    origin)
                .withPeerVersion(versionOf(measured, peer.library())));
      }
    }
    return rows;
  }

  private String[] columnsOf(BenchmarkCase measured, String library) {
    return Objects.requireNonNull(libraries.get(measured.suite() + "/" + library), library);
  }

  private String versionOf(BenchmarkCase measured, String library) throws IOException {
    Path jars = root.resolve("benchmarks/target/lib").resolve(measured.suite()).resolve(library);
    return Provenance.versionOf(columnsOf(measured, library), jars);
  }

  private Map<Contender, List<Score>> runRounds(BenchmarkCase measured, List<Contender> contenders)
      throws IOException, InterruptedException {
    Map<Contender, List<Score>> scores = new HashMap<>();
    for (int round = 1; round <= rounds; round++) {
      System.err.printf("  round %d of %d:", round, rounds);
      Collections.shuffle(contenders);
      for (Contender contender : contenders) {
        System.err.print(" " + contender.title());
        List<Score> fork = contender.measure(measured, output.resolve("jmh.log"));
        System.err.print(" " + ResultTable.format(fork.get(0).value()) + ";");
        scores.computeIfAbsent(contender, first -> new ArrayList<>()).addAll(fork);
      }
      System.err.println();
    }
    return scores;
  }

  private static List<String> variants(Map<Contender, List<Score>> scores, Contender contender) {
    return Objects.requireNonNull(scores.get(contender)).stream()
        .map(Score::variant)
        .distinct()
        .toList();
  }

  private static List<Score> select(
      Map<Contender, List<Score>> scores, Contender contender, String variant) {
    return Objects.requireNonNull(scores.get(contender)).stream()
        .filter(score -> score.variant().equals(variant))
        .toList();
  }
}
