package io.ashlar.raft;

import static io.ashlar.raft.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.PeerHandler;
import io.ashlar.network.peer.PeerId;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.wire.Handshake;
import io.ashlar.raft.wire.MessageKind;
import io.ashlar.raft.wire.MessageWriter;
import io.ashlar.raft.wire.ObservedProgress;
import io.ashlar.raft.wire.Progress;
import io.ashlar.raft.wire.SnapshotFetch;
import io.ashlar.resilience.Deadline;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The follower alpha. The test plays its leader beta, message by message. */
class ScriptedLeaderTest {
  /** The kind of the message with which a follower responds. */
  private static final byte APPEND_RESPONSE = 19;

  @TempDir Path directory;

  private final String[] members = LocalMembers.members("alpha", "beta");
  private final Map<String, ExecutorService> threads = new ConcurrentHashMap<>();
  private final MessageWriter writer = new MessageWriter();
  private RaftNode alpha;
  private Peers beta;
  private Channel channel;
  private volatile int alphaId;

  /** The messages of alpha, without the commands that they carry. */
  private final BlockingQueue<ByteBuffer> received = new LinkedBlockingQueue<>();

  @BeforeEach
  void followBeta() throws Exception {
    beta = Peers.open(Cluster.of("beta", members));
    startAlpha();
  }

  private void startAlpha() {
    alpha =
        RaftNode.builder(Cluster.of("alpha", members).withDirectory(directory.resolve("alpha")))
            .stateMachine(new TestCluster.Texts())
            .electionTimeout(Duration.ofMinutes(1)) // the test decides when something happens
            .timeout(Duration.ofMinutes(1))
            .maxLogBytes(1L << 30) // no snapshot by itself
            .executors(purpose ->
                threads.computeIfAbsent(purpose, name -> Executors.newSingleThreadExecutor()))
            .build();
    Progress progress = new Progress(2, 1, List.of(1L), 0, 0);
    connect(
        new Handshake(
                progress,
                ObservedProgress.NONE,
                "beta:1",
                1,
                List.of(),
                0,
                Membership.NONE,
                List.of())
            .encode(),
        "is connected");
    await().until(() -> alpha.describe().contains("is connected"));
    Entry entry = new Entry(1, 1, new byte[] {1});
    send(writer.message(new AppendRequest(2, alphaId, 1, 0, 0, List.of(entry), 1, 1)));
    await().until(() -> alpha.status().appliedIndex() == 1);
  }

  @AfterEach
  void stop() throws Exception {
    beta.close();
    alpha.close();
    threads.values().forEach(ExecutorService::shutdown);
  }

  /** Opens the channel of beta, and waits until it has a state. */
  private void connect(byte[] handshake, String state) {
    channel =
        beta.register(
            "raft",
            Audience.MEMBERS,
            new PeerHandler() {
              @Override
              public byte[] handshake(PeerId peer) {
                return handshake;
              }

              @Override
              public void admit(PeerId peer, byte[] bytes, Admission admission) {
                alphaId = Handshake.decode(bytes).id();
                admission.accept();
              }

              @Override
              public void onMessage(PeerId peer, ByteBuffer message) {
                message.limit(Math.min(message.limit(), 64));
                received.add(ByteBuffer.allocate(64).put(message));
              }
            });
    await().until(() -> beta.status(channel).get(0).state().contains(state));
  }

  private void send(MessageWriter message) {
    Runnable task =
        () -> {
          beta.send("alpha", channel, message.parts());
          beta.flush();
        };
    result(CompletableFuture.runAsync(task, beta.executor()));
  }

  private ByteBuffer awaitMessage(byte kind) throws InterruptedException {
    while (true) {
      ByteBuffer next = Objects.requireNonNull(received.poll(1, TimeUnit.MINUTES), "a message");
      if (next.get(0) == kind) {
        return next;
      }
    }
  }

  /** Waits until alpha acknowledges that its disk holds the log up to an index. */
  private void awaitConfirmation(long index) throws InterruptedException {
    long acknowledged = 0;
    while (acknowledged < index) {
      acknowledged = awaitMessage(APPEND_RESPONSE).getLong(1 + Long.BYTES + 1);
    }
  }

  @Test
  void rejectsAnotherVersionOfTheProtocol() {

    channel.close();
    connect(new byte[] {9}, "version 9 of the raft protocol");
  }

  @Test
  void malformedMessageEndsTheConnectionAndNotTheMember() {
    beta.executor().execute(() -> beta.send("alpha", channel, ByteBuffer.allocate(0)));
    CompletableFuture<ProposalResult> waiting = alpha.proposeAsync(new byte[] {2});

    await().until(() -> alpha.status().leader().isEmpty());
    assertThat(waiting.getNow(null) instanceof ProposalResult.Committed).isFalse();
    assertThat(alpha.failure()).isEmpty();
  }

  /** The leader never responds. Without the deadline, the callers would wait for a minute. */
  @Test
  void callsEndAtTheDeadlineOfTheirCaller() {
    Deadline deadline = Deadline.after(Duration.ofMillis(500));
    List<CompletableFuture<?>> calls = new ArrayList<>();
    deadline.call(
        () -> calls.addAll(List.of(alpha.proposeAsync(new byte[] {2}), alpha.readAsync(() -> 1))));

    assertThat(result(calls.get(0))).isInstanceOf(ProposalResult.Unknown.class);
    assertThatThrownBy(calls.get(1)::join).hasCauseInstanceOf(NoLeaderException.class);
  }

  /**
   * The network can cut one connection silently, for example because a firewall has forgotten it.
   * The responses that were on their way never arrive then.
   */
  @Test
  void callersLearnThatTheConnectionWithTheirResponsesWasReplaced() throws Exception {
    CompletableFuture<ProposalResult> result = alpha.proposeAsync(new byte[] {2});
    awaitMessage(MessageKind.REQUEST);

    channel.close();

    assertThat(result(result)).isInstanceOf(ProposalResult.Unknown.class);
  }

  /** The leader may still send the result of a command from before the restart. */
  @Test
  void restartedFollowerNumbersItsCommandsDifferently() throws Exception {
    CompletableFuture<ProposalResult> lost = alpha.proposeAsync(new byte[] {2});
    long before = awaitMessage(MessageKind.REQUEST).getLong(1);
    alpha.close();
    channel.close();
    assertThat(result(lost)).isInstanceOf(ProposalResult.Unknown.class);

    startAlpha();
    CompletableFuture<ProposalResult> waiting = alpha.proposeAsync(new byte[] {3});

    assertThat(awaitMessage(MessageKind.REQUEST).getLong(1)).isNotEqualTo(before);
    assertThat(waiting).isNotDone();
  }

  @Test
  void followerLimitsTheCommandsForwardedToABusyLeader() {
    List<CompletableFuture<ProposalResult>> results = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      results.add(alpha.proposeAsync(new byte[8 << 20])); // more than 64 MiB together
    }

    assertThat(result(results.get(8)))
        .isEqualTo(new ProposalResult.Dropped("too many commands are waiting for the leader"));
  }

  /** The leader does not wait for it, so the entries would fill its memory. */
  @Test
  @Tag("long")
  void followerWithASlowStateMachineAppliesBackpressure() throws Exception {
    CompletableFuture<Void> busy = new CompletableFuture<>();
    threads.get("state").execute(busy::join);
    byte[] command = new byte[8 << 20];
    for (long index = 2; index <= 9; index++) {
      append(index, command);
      awaitConfirmation(index);
    }
    // More than 64 MiB are written now, and none of them is applied.

    append(10, new byte[1]);
    awaitMessage(APPEND_RESPONSE);
    long taken = alpha.status().lastIndex();
    busy.complete(null);
    await().until(() -> alpha.status().appliedIndex() == 8);
    append(10, new byte[1]);
    awaitConfirmation(10);

    assertThat(taken).isEqualTo(9);
    assertThat(alpha.status().lastIndex()).isEqualTo(10);
  }

  /** Sends an entry, which commits the one before. */
  private void append(long index, byte[] command) throws Exception {
    List<Entry> entries = List.of(new Entry(index, 1, command));
    send(writer.message(new AppendRequest(2, alphaId, 1, index - 1, 1, entries, index - 1, 1)));
  }

  /** While a slow disk keeps the thread busy, a follower asks again every moment. */
  @Test
  void duplicateSnapshotFetchesGetOneResponse() throws Exception {
    assertThat(result(alpha.snapshotAsync())).isEqualTo(1);
    CompletableFuture<Void> busy = new CompletableFuture<>();
    threads.get("reads").execute(busy::join);
    for (int i = 0; i < 20; i++) {
      send(writer.message(new SnapshotFetch(0, 0)));
    }
    append(2, new byte[1]);
    awaitConfirmation(2); // all requests have arrived

    busy.complete(null);
    threads.get("reads").submit(() -> {}).get();
    awaitMessage(MessageKind.PIECE);
    append(3, new byte[1]);
    await().until(() -> received.stream().anyMatch(next -> next.get(0) == APPEND_RESPONSE));

    assertThat(received).noneMatch(next -> next.get(0) == MessageKind.PIECE);
  }
}
