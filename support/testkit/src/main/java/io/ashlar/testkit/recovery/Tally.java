package io.ashlar.testkit.recovery;

import io.ashlar.testkit.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Counts the events and the pairs of options that a generated test has drawn. Not thread-safe. */
final class Tally {
  /** A test may run this many times longer than planned to draw what is still missing. */
  private static final int MAX_EXTENSION = 50;

  private final Map<String, Integer> events = new TreeMap<>();
  private final Map<String, Integer> valueCounts = new TreeMap<>();
  private final Map<String, Integer> chosen = new TreeMap<>();
  private final Set<String> pairs = new TreeSet<>();

  /** One randomly generated run. */
  interface Round {
    void run() throws Exception;
  }

  void require(String... names) {
    for (String name : names) {
      events.putIfAbsent(name, 0);
    }
  }

  void count(String event) {
    events.merge(event, 1, Integer::sum);
  }

  void choose(String option, int index, int values) {
    valueCounts.put(option, values);
    chosen.put(option, index);
  }

  /** Notes that the options chosen last were used together. */
  void countPairs() {
    chosen.forEach((a, i) -> chosen.forEach((b, j) -> pairs.add(pair(a, i, b, j))));
  }

  private static String pair(String a, int i, String b, int j) {
    return a + "[" + i + "] with " + b + "[" + j + "]";
  }

  /** Runs the planned rounds. Beyond the quick tier, it continues until nothing is missing. */
  void run(int planned, Round round) {
    boolean mustBeComplete = Tier.current() != Tier.QUICK;
    for (int i = 0; i < planned || (mustBeComplete && !missing().isEmpty()); i++) {
      if (i == planned) {
        System.out.println("continues until it has drawn " + missing());
      }
      if (i == MAX_EXTENSION * planned) {
        throw new AssertionError("never drawn: " + missing());
      }
      try {
        round.run();
      } catch (Exception | AssertionError e) {
        throw new AssertionError("round " + i + " with the options " + chosen + ": " + e, e);
      }
      count("rounds");
    }
    System.out.println("drawn: " + events);
  }

  private List<String> missing() {
    List<String> missing = new ArrayList<>(events.keySet());
    missing.removeIf(event -> events.getOrDefault(event, 0) > 0);
    valueCounts.forEach((a, aValues) ->
        valueCounts.forEach((b, bValues) -> {
          for (int n = 0; a.compareTo(b) < 0 && n < aValues * bValues; n++) {
            missing.add(pair(a, n % aValues, b, n / aValues));
          }
        }));
    missing.removeIf(pairs::contains);
    return missing;
  }
}
