package io.ashlar.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Cluster;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Default;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.raft.wire.Request;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotterTest {
  public record Names(List<String> names) {}

  public record CountedNames(@Default int visits, List<String> names) {}

  public record Nickname(Optional<String> name) {}

  @TempDir Path folder;

  private <S> S restore(Class<S> type) throws IOException {
    AtomicReference<S> state = new AtomicReference<>();
    Snapshotter.ofValue(type, state::get, state::set).restore(folder);
    return state.get();
  }

  private SnapshotTask snapshot(List<String> names) throws IOException {
    return Snapshotter.ofValue(Names.class, () -> new Names(names), saved -> {}).snapshot(folder);
  }

  @Test
  void mutableValueIsSavedAsItWasWhenTheSnapshotBegan() throws IOException {
    List<String> names = new ArrayList<>(List.of("Ada"));
    SnapshotTask task = snapshot(names);

    names.add("Grace");
    task.write();

    assertThat(restore(Names.class).names()).containsExactly("Ada");
  }

  @Test
  void valueThatIsLargerThanACommandIsRestoredAfterItsTypeHasGainedAField() throws IOException {
    List<String> names = IntStream.range(0, 1_500_000).mapToObj(i -> "name " + i).toList();

    snapshot(names).write();

    assertThat(Files.size(folder.resolve("value"))).isGreaterThan(Request.MAX_BYTES);
    assertThat(restore(CountedNames.class).equals(new CountedNames(0, names))).isTrue();
  }

  @Test
  void valueThatCouldNotBeRestoredFailsItsSnapshot() {
    Snapshotter nullOptional =
        Snapshotter.ofValue(Nickname.class, () -> new Nickname(null), saved -> {});

    assertThatThrownBy(() -> nullOptional.snapshot(folder)).isInstanceOf(CodecException.class);
  }

  @Test
  void unsupportedTypeOfStateIsRejectedBeforeTheMemberStarts() {
    StateMachine machine =
        new TypedStateMachine<>(CommandTypes.of(Long.class, Long.class)) {
          @Override
          protected Long execute(long index, Long command) {
            return command;
          }

          @Override
          protected Snapshotter snapshotter() {
            return Snapshotter.ofValue(Thread.class, Thread::currentThread, saved -> {});
          }
        };
    RaftNodeBuilder builder =
        RaftNode.builder(Cluster.of("alpha", LocalMembers.members("alpha"))).inMemory();

    assertThatThrownBy(builder.stateMachine(machine)::build)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Thread");
  }

  /** A counter without snapshots would fill the heap of all members, and none could restart. */
  @Test
  void stateMachineWithoutSnapshotsDoesNotCompile() throws IOException {
    Path source =
        Files.writeString(
            folder.resolve("Use.java"),
            """
            class Plain implements io.ashlar.raft.StateMachine {
              public byte[] apply(long index, byte[] command) { return command; }
            }
            class Typed extends io.ashlar.raft.TypedStateMachine<Long, Long> {
              Typed() { super(null); }
              protected Long execute(long index, Long command) { return command; }
            }
            """);
    ByteArrayOutputStream errors = new ByteArrayOutputStream();

    ToolProvider.getSystemJavaCompiler().run(null, null, errors, "-proc:none", source.toString());

    assertThat(errors.toString(UTF_8))
        .contains("Use.java:1:", "Snapshotter", "Use.java:4:", "snapshotter()");
  }

  public record Previews(String last, Map<String, List<String>> byTitle, char initial) {}

  /**
   * A state machine may cut a preview with substring. Fails if no member can take a snapshot
   * afterwards.
   */
  @Test
  void halfOfAnEmojiIsRestoredUnchanged() throws IOException {
    String emoji = Character.toString(0x1F600);
    String head = "hello " + emoji.charAt(0);
    String tail = emoji.charAt(1) + "!" + emoji;
    Previews saved =
        new Previews(head, Map.of(head, List.of(tail), "hello ?", List.of()), emoji.charAt(0));

    Snapshotter.ofValue(Previews.class, () -> saved, value -> {}).snapshot(folder).write();

    assertThat(restore(Previews.class)).isEqualTo(saved);
  }

  record Bookings(Map<Date, Collection<Date>> byDay, Set<Collection<Long>> groups) {}

  @Seeds(value = 50, quick = 5)
  @Tag("generated")
  void datesAndCollectionsAreRestoredAlsoAsKeys(SeededRandom random) throws IOException {
    Bookings saved = new Bookings(new LinkedHashMap<>(), new LinkedHashSet<>());
    Bookings expected = new Bookings(new HashMap<>(), new HashSet<>());
    for (int entry = random.nextInt(1, 300); entry > 0; entry--) {
      long day = random.nextLong() >> 20;
      List<Long> times =
          random.longs(random.nextInt(1, 4)).map(time -> time >> 20).boxed().toList();
      saved
          .byDay()
          .put(new Timestamp(day), new ArrayDeque<>(times.stream().map(Timestamp::new).toList()));
      saved.groups().add(new LinkedHashSet<>(times));
      expected.byDay().put(new Date(day), times.stream().map(Date::new).toList());
      expected.groups().add(Set.copyOf(times));
    }
    AtomicReference<Bookings> state = new AtomicReference<>(saved);
    Snapshotter snapshotter = Snapshotter.ofValue(Bookings.class, state::get, state::set);

    snapshotter.snapshot(folder).write();
    snapshotter.restore(folder);

    assertThat(state).hasValue(expected);
  }

  /** Has collections at several depths, between texts that move them within the encoded value. */
  record Shelf(
      String label,
      Map<Long, Shelf> sections,
      Collection<Long> items,
      Set<Long> codes,
      List<Shelf> boxes) {}

  /** A later release, which has reordered the fields and removed one with collections in it. */
  record LaterShelf(Set<Long> codes, Collection<Long> items, Map<Long, LaterShelf> sections) {}

  private static final List<Supplier<Map<Long, Shelf>>> MAPS =
      List.of(
          LinkedHashMap::new,
          TreeMap::new,
          ConcurrentSkipListMap::new,
          () -> new TreeMap<>(Comparator.naturalOrder()),
          () -> Collections.synchronizedMap(new TreeMap<>()));
  private static final List<Supplier<Set<Long>>> SETS =
      List.of(LinkedHashSet::new, TreeSet::new, () -> Collections.synchronizedSet(new TreeSet<>()));
  private static final List<Supplier<Collection<Long>>> COLLECTIONS =
      List.of(ArrayList::new, LinkedHashSet::new, TreeSet::new, PriorityQueue::new);

  private static <T> T any(List<Supplier<T>> choices, SeededRandom random) {
    return choices.get(random.nextInt(choices.size())).get();
  }

  private static Shelf shelf(SeededRandom random, int depth) {
    Shelf shelf =
        new Shelf(
            "x".repeat(random.nextInt(1 << random.nextInt(16))),
            any(MAPS, random),
            any(COLLECTIONS, random),
            any(SETS, random),
            new ArrayList<>());
    random.longs(random.nextInt(5), 1, 9).forEach(shelf.items()::add);
    random.longs(random.nextInt(5), 1, 9).forEach(shelf.codes()::add);
    for (int i = depth == 0 ? 0 : random.nextInt(4); i > 0; i--) {
      shelf.sections().put(random.nextLong(1, 9), shelf(random, depth - 1));
      shelf.boxes().add(shelf(random, depth - 1));
    }
    return shelf;
  }

  /** Changes both shelves in the same way, and expects them to iterate in the same order. */
  private static void assertBehavesAlike(Shelf original, LaterShelf restored) {
    original
        .sections()
        .forEach((key, section) -> assertBehavesAlike(section, restored.sections().get(key)));
    for (long number : List.of(5L, 0L, 5L)) {
      List.of(original.items(), restored.items(), original.codes(), restored.codes())
          .forEach(numbers -> numbers.add(number));
      original.sections().put(number, original);
      restored.sections().put(number, restored);
    }
    assertThat(List.copyOf(restored.items())).isEqualTo(List.copyOf(original.items()));
    assertThat(List.copyOf(restored.codes())).isEqualTo(List.copyOf(original.codes()));
    assertThat(List.copyOf(restored.sections().keySet()))
        .isEqualTo(List.copyOf(original.sections().keySet()));
  }

  @Seeds(value = 50, quick = 5)
  @Tag("generated")
  void restoredCollectionsBehaveAsTheSavedOnes(SeededRandom random) throws IOException {
    for (Codec codec : List.of(CompactCodec.ofDefaults(), JsonCodec.ofDefaults())) {
      Shelf original = shelf(random, 3);
      AtomicReference<Shelf> state = new AtomicReference<>(original);
      AtomicReference<LaterShelf> later = new AtomicReference<>();
      Snapshotter snapshotter =
          Snapshotter.ofValue(codec.format(Shelf.class), state::get, state::set);
      Path first = Files.createTempDirectory(folder, "first");
      Path second = Files.createTempDirectory(folder, "second");

      snapshotter.snapshot(first).write();
      snapshotter.restore(first);
      snapshotter.snapshot(second).write();
      Snapshotter.ofValue(codec.format(LaterShelf.class), later::get, later::set).restore(second);

      assertThat(first.resolve("value"))
          .hasBinaryContent(codec.format(Shelf.class).encode(original));
      assertBehavesAlike(original, later.get());
    }
  }

  record Ranking(Map<String, Integer> scores, Set<String> names, Collection<String> queue) {}

  @Test
  void collectionWithItsOwnComparatorCanOnlyBeCopiedEvenAfterASecondSnapshot() throws IOException {
    Comparator<String> order = String.CASE_INSENSITIVE_ORDER;
    Ranking saved =
        new Ranking(new TreeMap<>(order), new TreeSet<>(order), new PriorityQueue<>(order));
    saved.scores().putAll(Map.of("ada", 1, "Bob", 2));
    saved.names().addAll(saved.scores().keySet());
    saved.queue().addAll(saved.names());
    AtomicReference<Ranking> state = new AtomicReference<>(saved);
    Snapshotter snapshotter = Snapshotter.ofValue(Ranking.class, state::get, state::set);

    for (int round = 0; round < 2; round++) {
      snapshotter.snapshot(folder).write();
      snapshotter.restore(folder);
    }

    Ranking restored = state.get();
    assertThat(new LinkedHashMap<>(restored.scores()).keySet()).containsExactly("ada", "Bob");
    assertThat(restored.scores().get("Bob")).isEqualTo(2);
    assertThat(restored.names().contains("ada")).isTrue();
    assertThat(restored.names()).isEqualTo(Set.of("ada", "Bob")).hasSameHashCodeAs(saved.names());
    assertThat(List.copyOf(restored.queue())).containsExactly("ada", "Bob");
    List<ThrowingCallable> usesOfTheComparator =
        List.of(
            () -> restored.scores().put("cyd", 3),
            () -> restored.scores().remove("ADA"),
            () -> restored.scores().get("ADA"),
            () -> restored.names().add("cyd"),
            () -> restored.names().remove("ADA"),
            () -> restored.names().contains("ADA"),
            () -> restored.queue().add("cyd"),
            () -> restored.queue().remove("ada"));
    for (ThrowingCallable use : usesOfTheComparator) {
      assertThatThrownBy(use)
          .isInstanceOf(UnsupportedOperationException.class)
          .hasMessageContaining("copy it");
    }
  }

  record Week(Map<DayOfWeek, String> plans, Set<DayOfWeek> free) {}

  @Test
  void enumCollectionsStayInTheOrderOfTheirConstants() throws IOException {
    Week saved =
        new Week(new EnumMap<>(Map.of(DayOfWeek.FRIDAY, "")), EnumSet.of(DayOfWeek.FRIDAY));
    Snapshotter.ofValue(Week.class, () -> saved, value -> {}).snapshot(folder).write();

    Week restored = restore(Week.class);
    restored.plans().put(DayOfWeek.MONDAY, "");
    restored.free().add(DayOfWeek.MONDAY);

    assertThat(restored.plans().keySet()).containsExactly(DayOfWeek.MONDAY, DayOfWeek.FRIDAY);
    assertThat(restored.free()).containsExactly(DayOfWeek.MONDAY, DayOfWeek.FRIDAY);
  }

  static final class Account {
    long balance;
  }

  record Bank(
      Map<Long, Account> byId,
      Map<String, Account> byName,
      List<String> log,
      List<String> sameLog) {}

  @Test
  void objectInTwoIndexesIsRestoredAsOneObject(@TempDir Path snapshot) throws IOException {
    Account account = new Account();
    List<String> log = new ArrayList<>();
    AtomicReference<Bank> state =
        new AtomicReference<>(new Bank(Map.of(7L, account), Map.of("ann", account), log, log));
    Snapshotter snapshotter = Snapshotter.ofValue(Bank.class, state::get, state::set);
    snapshotter.snapshot(snapshot).write();

    snapshotter.restore(snapshot);

    Bank bank = state.get();
    bank.byId.get(7L).balance += 50;
    assertThat(bank.byName.get("ann").balance).isEqualTo(50);
    assertThat(bank.log).isSameAs(bank.sameLog).isNotSameAs(log);
  }
}
