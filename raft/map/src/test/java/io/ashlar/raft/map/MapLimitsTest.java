package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No request stops a member, and long operations refer to one revision. In virtual time. */
@Tag("long")
class MapLimitsTest {
  private final VirtualGroup group = new VirtualGroup();
  private final String leader = group.leader();
  private final ReplicatedMap map = group.map(leader);

  private TransactionResult transact(Operation... operations) {
    return group.result(map.transactAsync(Transaction.when().then(operations)));
  }

  private void put(String key, int bytes) {
    group.result(map.putAsync(key, new byte[bytes]));
  }

  private void setQuota(long bytes) {
    group.result(
        group
            .node(leader)
            .client()
            .callAsync(MapFormat.encode(MapFormat.Command.SET_QUOTA, "", bytes, 0)));
  }

  private void restartAllFromSnapshots() {
    group.run(500);
    VirtualGroup.NAMES.forEach(name -> group.result(group.node(name).snapshotAsync()));
    VirtualGroup.NAMES.forEach(group::restart);
  }

  /** A request of 30 KB once built a result of 2.7 GB on each member, and again at each start. */
  @ParameterizedTest
  @ValueSource(ints = {2, 1_024, 3_000})
  void oneTransactionCannotStopTheGroup(int reads) {
    put("config", 900_000);

    assertThatThrownBy(() ->
            transact(Collections.nCopies(reads, Operation.get("config")).toArray(Operation[]::new)))
        .hasCauseInstanceOf(IllegalArgumentException.class);

    VirtualGroup.NAMES.forEach(group::restart);
    assertThat(VirtualGroup.NAMES)
        .allSatisfy(name -> assertThat(group.get(name, "config")).hasSize(900_000));
  }

  @Test
  void rejectedTransactionChangesNothing() {
    Operation put = Operation.put("new", new byte[600_000]);

    assertThatThrownBy(() -> transact(put, Operation.get("new"), Operation.get("new")))
        .hasMessageContaining("entries that the transaction reads");
    assertThatThrownBy(() -> transact(put, Operation.put("k".repeat(2_049), new byte[0])))
        .hasMessageContaining("length of a key is 2049");
    assertThatThrownBy(
            () -> transact(put, new Operation(Operation.Kind.APPEND, "new", new byte[1], 0)))
        .hasMessageContaining("appends");

    assertThat(group.result(map.listAsync("")).entries()).isEmpty();
  }

  @Test
  void largestEntryCanBeReadButCannotGrow() {
    String key = "€".repeat(MapLimits.MAX_KEY_LENGTH);
    put(key, MapLimits.MAX_VALUE_BYTES);

    assertThat(transact(Operation.get(key)).entries()).hasSize(1);
    assertThat(group.result(map.listAsync("")).entries()).hasSize(1);
    assertThatThrownBy(() -> group.result(map.appendAsync(key, new byte[1])))
        .hasMessageContaining("size of a value is 990001");
  }

  @Test
  void fullMapRejectsGrowthWhileReadsAndDeletesContinue() {
    group.result(map.lock("held").acquire());
    put("first", 5_000);
    setQuota(6_000);

    assertThatThrownBy(() -> group.result(map.lock("door").acquire()))
        .hasCauseInstanceOf(QuotaExceededException.class);
    put("first", 5_000);
    restartAllFromSnapshots();
    assertThatThrownBy(() -> group.put("beta", "second", "v".repeat(100)))
        .cause()
        .isInstanceOfSatisfying(
            QuotaExceededException.class,
            e -> assertThat(e.maybeExecuted() || e.isRetryable()).isFalse());
    assertThat(group.get("beta", "first")).hasSize(5_000);
    group.result(group.map("beta").deleteAsync("first"));
    group.put("beta", "second", "v".repeat(5_000));
  }

  @Test
  void quotaMustFitTheHeap() {
    assertThatThrownBy(() -> setQuota(Long.MAX_VALUE))
        .hasMessageContaining("quarter of the leader's heap");
  }

  @Test
  void listingDoesNotSplitATransaction() {
    IntStream.range(0, 4).forEach(job -> put("jobs/failed/" + job, 500_000));
    List<String> places = List.of("jobs/active/7", "jobs/waiting/7");
    put(places.get(0), 1);

    for (int move = 0; move < 2; move++) {
      CompletableFuture<Listing> listing = map.listAsync("jobs/");
      long moved =
          transact(
                  Operation.delete(places.get(move)),
                  Operation.put(places.get(1 - move), new byte[1]))
              .revision();
      assertThat(listing).isNotDone();

      assertThat(group.result(listing).revision()).isLessThan(moved);
      assertThat(listing.join().entries())
          .extracting(KeyValue::key)
          .hasSize(5)
          .isSorted()
          .contains(places.get(move));
    }
  }

  @Test
  void listingFailsWhenItsRevisionHasExpired() {
    IntStream.range(0, 18).forEach(key -> put("k" + key, 990_000));

    CompletableFuture<Listing> listing = map.listAsync("");
    transact(
        IntStream.range(0, 18)
            .mapToObj(key -> Operation.delete("k" + key))
            .toArray(Operation[]::new));

    assertThatThrownBy(() -> group.result(listing))
        .cause()
        .isInstanceOfSatisfying(
            RevisionExpiredException.class, e -> assertThat(e.isRetryable()).isTrue());
  }

  @Test
  void quietWatchSurvivesARestart() {
    put("config/color", 1);
    long seen = group.result(map.listAsync("config/")).revision();
    put("other", 1);

    restartAllFromSnapshots();
    Watch resumed = group.map("beta").watch("config/", seen);
    group.put("beta", "config/size", "large");

    assertThat(group.result(resumed.nextAsync()))
        .extracting(event -> event.entry().key())
        .containsExactly("config/size");
    assertThatThrownBy(() -> group.result(group.map("beta").watch("other", seen).nextAsync()))
        .hasCauseInstanceOf(WatchLaggedException.class);
  }

  @Test
  void watchFromAFutureRevisionFailsInsteadOfSkippingChanges() {
    assertThatThrownBy(() -> group.result(map.watch("", 1_000).nextAsync()))
        .hasMessageContaining("has not reached that revision");
  }
}
