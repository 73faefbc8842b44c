package io.ashlar.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Cluster;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Default;
import io.ashlar.raft.wire.Request;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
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
      expected.groups().add(times);
    }
    AtomicReference<Bookings> state = new AtomicReference<>(saved);
    Snapshotter snapshotter = Snapshotter.ofValue(Bookings.class, state::get, state::set);

    snapshotter.snapshot(folder).write();
    snapshotter.restore(folder);

    assertThat(state).hasValue(expected);
  }
}
