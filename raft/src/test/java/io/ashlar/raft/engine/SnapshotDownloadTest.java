package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.core.Cores;
import io.ashlar.raft.protocol.SnapshotRequest;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.wire.SnapshotFetch;
import io.ashlar.raft.wire.SnapshotPiece;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower that gets a snapshot over a bad network. */
class SnapshotDownloadTest implements SnapshotDownload.Owner {
  private static final int LEADER = 1;
  private static final int OTHER = 3;
  private static final SnapshotRequest OFFER = new SnapshotRequest(1, 2, 5, 40, 4, Cores.voters(3));
  private static final int PIECE = 30;

  private final CrashFileSystem disk = CrashFileSystem.create();
  private Executor snapshotThread = Runnable::run;
  private final SnapshotCounters counters = new SnapshotCounters();
  private final SnapshotDownload download =
      new SnapshotDownload(
          "beta",
          new SnapshotStore(disk.getPath("/beta")),
          new SnapshotThreads(Runnable::run, task -> snapshotThread.execute(task), Runnable::run),
          counters,
          this);
  private final List<SnapshotFetch> fetches = new ArrayList<>();
  private final List<SnapshotRequest> arrivals = new ArrayList<>();
  private Snapshot sent;

  @BeforeEach
  void makeSnapshot() throws IOException {
    sent = snapshot(42, 99);
  }

  private Snapshot snapshot(long index, long id) throws IOException {
    SnapshotStore store = new SnapshotStore(disk.getPath("/alpha"));
    Path folder = store.begin();
    Files.writeString(folder.resolve("text"), "the state after entry " + index);
    ReplicatedState.writeEpoch(folder, Cores.voters(3), index);
    return store.complete(folder, id, index, 5);
  }

  @Override
  public void fetch(int member, SnapshotFetch fetch) {
    assertThat(member).isEqualTo(1);
    fetches.add(fetch);
  }

  @Override
  public void onDownloaded(SnapshotRequest request, Snapshot snapshot) {
    assertThat(snapshot.manifest()).isEqualTo(sent.manifest());
    arrivals.add(request);
  }

  /** Responds to the newest request, as the leader does. */
  private void respond() throws IOException {
    SnapshotFetch fetch = fetches.get(fetches.size() - 1);
    long id = sent.manifest().id();
    download.received(LEADER, piece(fetch.id() == id ? fetch.offset() : 0));
  }

  private SnapshotPiece piece(long offset) throws IOException {
    return new SnapshotPiece(sent.manifest().id(), offset, sent.length(), sent.read(offset, PIECE));
  }

  private void respondUntilItHasArrived() throws IOException {
    for (int i = 0; arrivals.isEmpty(); i++) {
      assertThat(i).isLessThan(100);
      respond();
    }
  }

  @Test
  void passesTheOfferToTheCoreWithTheDownloadedSnapshotsIndex() throws IOException {
    download.onOffer(OFFER);

    respondUntilItHasArrived();

    assertThat(arrivals).containsExactly(new SnapshotRequest(1, 2, 5, 42, 5, Cores.voters(3)));
  }

  @Test
  void requestsOnlyAFewPiecesAheadOfTheDisk() throws IOException {
    List<Runnable> writes = new ArrayList<>();
    snapshotThread = writes::add;
    download.onOffer(OFFER);
    for (int i = 0; i < 10; i++) {
      respond();
    }
    assertThat(writes).hasSize(4);
    assertThat(fetches).hasSize(4);

    snapshotThread = Runnable::run;
    writes.forEach(Runnable::run);

    assertThat(fetches).hasSize(5);
    respondUntilItHasArrived();
  }

  @Test
  void discardsThePiecesAfterOneThatCouldNotBeWritten() throws IOException {
    List<Runnable> writes = new ArrayList<>();
    snapshotThread = writes::add;
    download.onOffer(OFFER);
    SnapshotPiece corrupt = piece(0);
    corrupt.bytes()[0] = -1;
    download.received(LEADER, corrupt);
    respond();

    snapshotThread = Runnable::run;
    writes.forEach(Runnable::run);

    assertThat(Files.list(disk.getPath("/beta"))).isEmpty();
    download.onOffer(OFFER);
    respondUntilItHasArrived();
  }

  @Test
  void resumesAfterALostPiece() throws IOException {
    download.onOffer(OFFER);
    respond();
    respond();
    SnapshotFetch lost = fetches.get(fetches.size() - 1);
    download.onOffer(OFFER); // there was progress since the last offer
    assertThat(fetches).hasSize(3);

    download.onOffer(OFFER);

    assertThat(fetches).hasSize(4).last().isEqualTo(lost);
    assertThat(lost).isEqualTo(new SnapshotFetch(99, 2 * PIECE));
    respondUntilItHasArrived();
  }

  /**
   * Each repeated request puts another copy of the piece on the link, which would slow it further.
   */
  @Test
  void repeatsRequestsLessOftenOnceAPieceHasArrivedTwice() throws IOException {
    download.onOffer(OFFER);
    respond();
    download.received(LEADER, piece(0));
    download.onOffer(OFFER); // there was progress since the last offer

    download.onOffer(OFFER);
    assertThat(fetches).hasSize(2);
    download.onOffer(OFFER);
    assertThat(fetches).hasSize(3);

    download.lost(LEADER);
    download.onOffer(OFFER);
    assertThat(fetches).hasSize(4);
  }

  @Test
  void deletesAnUnfinishedDownloadAfterCatchingUpFromTheLog() throws IOException {
    download.onOffer(OFFER);
    respond();
    download.check(OFFER.index() - 1);
    assertThat(counters.remainingDownloadBytes()).isEqualTo(sent.length() - PIECE);

    download.check(OFFER.index());

    assertThat(Files.list(disk.getPath("/beta"))).isEmpty();
    assertThat(counters.remainingDownloadBytes()).isZero();
  }

  @Test
  void ignoresPiecesThatItHasNotAskedFor() throws IOException {
    download.received(LEADER, piece(0));
    assertThat(fetches).isEmpty();
    download.onOffer(OFFER);
    respond();

    download.received(LEADER, piece(0));
    download.received(LEADER, piece(3 * PIECE));
    download.received(OTHER, piece(PIECE));

    assertThat(fetches).hasSize(2);
    respondUntilItHasArrived();
  }

  @Test
  void neverMixesThePiecesOfTwoSnapshots() throws IOException {
    download.onOffer(OFFER);
    respond();
    respond();
    sent = snapshot(50, 100);

    respondUntilItHasArrived();

    assertThat(arrivals).containsExactly(new SnapshotRequest(1, 2, 5, 50, 5, Cores.voters(3)));
    assertThat(counters.restartedDownloads()).isEqualTo(1);
  }

  @Test
  void beginsAgainAfterCorruption() throws IOException {
    download.onOffer(OFFER);
    SnapshotPiece piece = new SnapshotPiece(99, 0, sent.length(), sent.read(0, 1_000));
    piece.bytes()[20] ^= 1;
    download.received(LEADER, piece);
    assertThat(arrivals).isEmpty();

    download.onOffer(OFFER);

    assertThat(fetches).last().isEqualTo(new SnapshotFetch(0, SnapshotFetch.CORRUPT));
    respondUntilItHasArrived();
  }

  /** Each attempt would otherwise leave a whole snapshot behind, until the disk is full. */
  @Test
  void leavesNothingBehindWhenTheDiskFails() throws IOException {
    download.onOffer(OFFER);
    disk.injectAt(
        1,
        FileFault.ioError(),
        operation ->
            operation.kind() == OperationKind.FORCE && operation.path().startsWith("/beta"));
    int pieces = (int) ((sent.length() + PIECE - 1) / PIECE);
    for (int i = 0; i < pieces; i++) {
      respond();
    }

    assertThat(arrivals).isEmpty();
    assertThat(Files.list(disk.getPath("/beta"))).isEmpty();
  }
}
