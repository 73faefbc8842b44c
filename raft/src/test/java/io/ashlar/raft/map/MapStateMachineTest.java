package io.ashlar.raft.map;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.map.Command.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MapStateMachineTest {
  private static final long HALF_A_LEASE = MapStateMachine.LEASE_MILLIS / 2 + 1;

  /** The number of the command that asks for a lock, in each session. */
  private static final long REQUEST = 2;

  private MapStateMachine store = new MapStateMachine();
  private long index;

  @Test
  void aCommandThatArrivesTwiceIsExecutedOnce() {
    long session = open();
    Command append = command(Operation.APPEND, session, 1, "log", "x");

    assertThat(apply(append)).isEqualTo(Result.NO);
    assertThat(apply(append)).isEqualTo(Result.NO);

    assertThat(store.get("log")).asString(UTF_8).isEqualTo("x");
  }

  @Test
  void commandsOfOneSessionCanBeInProgressTogether() {
    long session = open();
    Command first = command(Operation.APPEND, session, 1, "log", "a");
    Command second = command(Operation.APPEND, session, 2, "log", "b");

    apply(second);
    apply(first);
    apply(second);

    assertThat(store.get("log")).asString(UTF_8).isEqualTo("ba");
  }

  @Test
  void aLateCommandWhoseClientHasItsResultIsNotExecuted() {
    long session = open();
    Command first = command(Operation.APPEND, session, 1, "log", "a");
    apply(first);
    apply(new Command(Operation.PUT, session, 2, 2, "other", new byte[0], null));

    assertThat(apply(first)).isEqualTo(Result.FORGOTTEN);

    assertThat(store.get("log")).asString(UTF_8).isEqualTo("a");
  }

  @Test
  void aCommandOfAnExpiredSessionIsAnError() {
    long session = open();
    Command put = command(Operation.PUT, session, 1, "color", "red");
    apply(put);
    apply(Command.tick(MapStateMachine.LEASE_MILLIS + 1));
    apply(command(Operation.PUT, open(), 1, "color", "blue"));

    assertThat(apply(put)).isEqualTo(Result.EXPIRED);

    assertThat(store.get("color")).asString(UTF_8).isEqualTo("blue");
    assertThat(store.sessions()).isEqualTo(1);
  }

  @Test
  void aSessionThatIsRenewedDoesNotExpire() {
    long session = open();
    for (int i = 0; i < 5; i++) {
      apply(Command.tick(HALF_A_LEASE));
      apply(new Command(Operation.RENEW, session, i + 1, i + 1, "", null, null));
    }

    assertThat(store.sessions()).isEqualTo(1);
  }

  @Test
  void replacesAValueOnlyIfItIsTheExpectedOne() {
    long session = open();

    assertThat(apply(compareAndSet(session, 1, null, "a"))).isEqualTo(Result.YES);
    assertThat(apply(compareAndSet(session, 2, null, "b"))).isEqualTo(Result.NO);
    assertThat(apply(compareAndSet(session, 3, "a", "c"))).isEqualTo(Result.YES);
    assertThat(store.get("key")).asString(UTF_8).isEqualTo("c");
    assertThat(apply(compareAndSet(session, 4, "c", null))).isEqualTo(Result.YES);
    assertThat(store.get("key")).isNull();
  }

  @Test
  void aLockGoesToThoseThatWaitInTheirOrderWithGrowingTokens() {
    long first = open();
    long second = open();
    long third = open();
    long token = lock(first);
    assertThat(lock(second)).isZero();
    assertThat(lock(third)).isZero();

    apply(new Command(Operation.CLOSE, first, 0, 0, "", null, null));

    long next = store.token("door", second, REQUEST);
    assertThat(next).isGreaterThan(token);
    assertThat(store.token("door", third, REQUEST)).isZero();

    apply(new Command(Operation.CLOSE, second, 0, 0, "", null, null));

    assertThat(store.token("door", third, REQUEST)).isGreaterThan(next);
  }

  @Test
  void aHolderThatDoesNotRenewItsSessionLosesTheLock() {
    long first = open();
    lock(first);
    apply(Command.tick(HALF_A_LEASE));
    long second = open();
    lock(second);

    apply(Command.tick(HALF_A_LEASE));

    assertThat(store.token("door", first, REQUEST)).isZero();
    assertThat(store.token("door", second, REQUEST)).isPositive();
  }

  @Test
  void requestsOfOneSessionEndOneByOne() {
    long session = open();
    long first = lock(session, 1);
    assertThat(lock(session, 2)).isZero();
    assertThat(lock(session, 3)).isZero();

    unlock(session, 4, 2); // no longer waits
    assertThat(store.token("door", session, 1)).isEqualTo(first);
    unlock(session, 5, 1);

    assertThat(store.token("door", session, 2)).isZero();
    long third = store.token("door", session, 3);
    assertThat(third).isGreaterThan(first);
    unlock(session, 6, 3);
    unlock(session, 7, 3);
    assertThat(lock(session, 8)).isGreaterThan(third);
  }

  @Test
  void aSnapshotHasValuesSessionsAndLocks(@TempDir Path folder) throws IOException {
    long session = open();
    Command append = command(Operation.APPEND, session, 1, "log", "x");
    apply(append);
    long token = lock(session);
    var task = store.snapshot(folder);
    apply(command(Operation.APPEND, session, 3, "log", "later"));
    task.write();

    store = new MapStateMachine();
    store.restore(folder);

    assertThat(apply(append)).isEqualTo(Result.NO);
    assertThat(store.get("log")).asString(UTF_8).isEqualTo("x");
    assertThat(store.token("door", session, REQUEST)).isEqualTo(token);
  }

  @Test
  void commandsThatAreNotItsOwnChangeNothing() {
    for (byte[] foreign : List.of(new byte[] {99}, new byte[] {1, 2}, new byte[256])) {
      assertThat(Result.decode(store.apply(1, foreign))).isEqualTo(Result.INVALID);
    }
  }

  private long open() {
    return apply(Command.open()).number();
  }

  private long lock(long session) {
    return lock(session, REQUEST);
  }

  private long lock(long session, long sequence) {
    return apply(new Command(Operation.LOCK, session, sequence, 1, "door", null, null)).number();
  }

  private void unlock(long session, long sequence, long request) {
    byte[] number = Command.valueOf(request);
    apply(new Command(Operation.UNLOCK, session, sequence, 1, "door", number, null));
  }

  private Result apply(Command command) {
    return Result.decode(store.apply(++index, command.encode()));
  }

  private static Command command(
      Operation operation, long session, long sequence, String key, String value) {
    return new Command(operation, session, sequence, 1, key, value.getBytes(UTF_8), null);
  }

  private static Command compareAndSet(long session, long sequence, String expected, String value) {
    return new Command(
        Operation.COMPARE_AND_SET,
        session,
        sequence,
        1,
        "key",
        value == null ? null : value.getBytes(UTF_8),
        expected == null ? null : expected.getBytes(UTF_8));
  }
}
