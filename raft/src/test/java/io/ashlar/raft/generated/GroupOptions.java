package io.ashlar.raft.generated;

import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The options of a generated group. */
record GroupOptions(
    Ledger.Kind machine,
    Connections connections,
    int founders,
    boolean isInMemory,
    boolean servesClients,
    boolean hasSmallLog,
    Duration electionTimeout,
    Duration timeout) {
  enum Connections {
    OWN,
    SHARED,
    NAMED_GROUP
  }

  /** A few combinations that contain every permitted pair of values. */
  static final List<GroupOptions> ALL_PAIRS = coverAllPairs();

  static GroupOptions of(long seed) {
    return ALL_PAIRS.get(Math.floorMod(seed, ALL_PAIRS.size()));
  }

  GroupOptions withDefaultTimeouts() {
    return new GroupOptions(
        machine,
        connections,
        founders,
        isInMemory,
        servesClients,
        hasSmallLog,
        Duration.ofSeconds(1),
        Duration.ofSeconds(10));
  }

  private static List<GroupOptions> coverAllPairs() {
    SeededRandom random = SeededRandom.of(1);
    List<GroupOptions> candidates = Stream.generate(() -> draw(random)).limit(500).toList();
    List<Set<String>> missing =
        new ArrayList<>(candidates.stream().map(GroupOptions::pairs).toList());
    List<GroupOptions> chosen = new ArrayList<>();
    while (true) {
      Set<String> best = missing.stream().max(Comparator.comparingInt(Set::size)).orElseThrow();
      if (best.isEmpty()) {
        return chosen;
      }
      GroupOptions next = candidates.get(missing.indexOf(best));
      chosen.add(next);
      Set<String> covered = next.pairs();
      missing.forEach(pairs -> pairs.removeAll(covered));
    }
  }

  private static GroupOptions draw(SeededRandom random) {
    Connections connections = Connections.values()[random.nextInt(Connections.values().length)];
    return new GroupOptions(
        Ledger.Kind.values()[random.nextInt(Ledger.Kind.values().length)],
        connections,
        3 + random.nextInt(3),
        random.nextInt(4) == 0,
        connections != Connections.NAMED_GROUP && random.nextInt(4) > 0,
        random.nextBoolean(),
        Duration.ofMillis(random.nextBoolean() ? 300 : 1_000),
        Duration.ofSeconds(random.nextBoolean() ? 2 : 10));
  }

  /** Returns each pair of this combination's values, as text. */
  Set<String> pairs() {
    String[] values = toString().replaceAll(".*\\[|]", "").split(", ", -1);
    Set<String> pairs = new HashSet<>();
    for (int i = 0; i < values.length; i++) {
      for (int j = 0; j < i; j++) {
        pairs.add(values[j] + " with " + values[i]);
      }
    }
    return pairs;
  }
}
