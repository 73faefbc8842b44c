package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.client.Caller;
import io.ashlar.raft.client.Signal;
import io.ashlar.raft.wire.Fields;
import io.ashlar.raft.wire.Request;
import io.ashlar.resilience.CallAbandonedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Encodes the operations of a map as commands and queries of a {@link Caller}. Thread-safe. */
final class MapClient implements ReplicatedMap {
  private final Caller caller;
  private final Runnable onClose;
  private final LockLeases lockLeases;
  private final Signal closed = new Signal();

  MapClient(RaftClient client, Runnable onClose) {
    this.caller = Caller.of(Objects.requireNonNull(client, "client"));
    this.onClose = onClose;
    this.lockLeases = new LockLeases(time -> grant(time, caller.settings().timeoutNanos()));
  }

  private IllegalStateException closedException() {
    return new IllegalStateException("the map of " + caller.settings().name() + " is closed");
  }

  private CompletableFuture<byte[]> call(
      Request.Kind kind, Supplier<byte[]> request, long timeoutNanos) {
    try {
      return closed.hasFired()
          ? CompletableFuture.failedFuture(closedException())
          : caller.call(kind, request.get(), timeoutNanos);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<@Nullable KeyValue> read(String key) {
    return call(
            Request.Kind.QUERY,
            () -> MapFormat.encode(MapFormat.Query.GET, MapFormat.requireUnicode(key, "key"), 0, 0),
            caller.timeLeftNanos())
        .thenApply(reply -> entries(reply, 1).entries().stream().findFirst().orElse(null));
  }

  /** Decodes the revision and the entries that follow a reply's header of {@code offset} bytes. */
  private static Listing entries(byte[] reply, int offset) {
    ByteInput in = new ByteInput(reply, offset, reply.length - offset);
    return new Listing(in.readVarint(), List.copyOf(Fields.readAll(in, () -> KeyValue.read(in))));
  }

  @Override
  public @Nullable KeyValue entry(String key) {
    return caller.await(() -> read(key));
  }

  @Override
  public byte @Nullable [] get(String key) {
    return valueOf(entry(key));
  }

  @Override
  public CompletableFuture<byte @Nullable []> getAsync(String key) {
    return caller.deliver(read(key).<byte @Nullable []>thenApply(MapClient::valueOf));
  }

  private static byte @Nullable [] valueOf(@Nullable KeyValue entry) {
    return entry == null ? null : entry.value();
  }

  @Override
  public Listing list(String prefix) {
    return caller.await(() -> list(prefix, 0, new ArrayList<>(), caller.timeLeftNanos()));
  }

  @Override
  public CompletableFuture<Listing> listAsync(String prefix) {
    return caller.deliver(list(prefix, 0, new ArrayList<>(), caller.timeLeftNanos()));
  }

  private CompletableFuture<Listing> list(
      String prefix, long revision, List<KeyValue> all, long timeoutNanos) {
    String after = all.isEmpty() ? "" : all.getLast().key();
    int generation = caller.generation();
    long begin = caller.settings().ticker().getAsLong();
    return call(
            Request.Kind.QUERY,
            () ->
                new MapFormat.Arguments(
                        MapFormat.requireUnicode(prefix, "prefix"), after, revision, 0)
                    .encode(MapFormat.Query.LIST),
            timeoutNanos)
        .thenCompose(reply -> {
          Listing page = entries(reply, 1);
          if (reply[0] == Fields.number(MapFormat.Page.EXPIRED)
              || (revision != 0 && generation != caller.generation())) {
            throw new RevisionExpiredException(
                "revision "
                    + revision
                    + " has expired while \""
                    + prefix
                    + "\" was being listed: list it again");
          }
          all.addAll(page.entries());
          return reply[0] == Fields.number(MapFormat.Page.LAST)
              ? CompletableFuture.completedFuture(new Listing(page.revision(), List.copyOf(all)))
              : list(
                  prefix,
                  page.revision(),
                  all,
                  timeoutNanos - (caller.settings().ticker().getAsLong() - begin));
        });
  }

  /** Returns the result of a transaction that was applied. */
  private CompletableFuture<byte[]> apply(Supplier<Transaction> transaction) {
    return call(Request.Kind.SESSION, () -> transaction.get().encode(), caller.timeLeftNanos())
        .thenApply(MapFormat::requireAccepted);
  }

  /** Applies one operation, and returns whether its key existed. */
  private CompletableFuture<Boolean> change(Supplier<Operation> operation) {
    // The second byte of a transaction's result is 1 if the key of its last operation existed.
    return apply(() -> Transaction.when().then(operation.get())).thenApply(reply -> reply[1] != 0);
  }

  private CompletableFuture<Boolean> applyCompareAndSet(
      String key, byte @Nullable [] expected, byte @Nullable [] value) {
    return apply(() ->
            Transaction.when(Condition.valueIs(key, expected))
                .then(value == null ? Operation.delete(key) : Operation.put(key, value)))
        .thenApply(reply -> resultOf(reply).succeeded());
  }

  private static TransactionResult resultOf(byte[] reply) {
    Listing read = entries(reply, 2);
    return new TransactionResult(
        reply[0] == Fields.number(MapFormat.Verdict.SUCCEEDED), read.revision(), read.entries());
  }

  @Override
  public TransactionResult transact(Transaction transaction) {
    return resultOf(caller.await(() -> apply(() -> transaction)));
  }

  @Override
  public CompletableFuture<TransactionResult> transactAsync(Transaction transaction) {
    return caller.deliver(apply(() -> transaction).thenApply(MapClient::resultOf));
  }

  @Override
  public boolean put(String key, byte[] value) {
    return caller.await(() -> change(() -> Operation.put(key, value)));
  }

  @Override
  public CompletableFuture<Boolean> putAsync(String key, byte[] value) {
    return caller.deliver(change(() -> Operation.put(key, value)));
  }

  @Override
  public boolean delete(String key) {
    return caller.await(() -> change(() -> Operation.delete(key)));
  }

  @Override
  public CompletableFuture<Boolean> deleteAsync(String key) {
    return caller.deliver(change(() -> Operation.delete(key)));
  }

  @Override
  public boolean append(String key, byte[] value) {
    return caller.await(() -> change(() -> new Operation(Operation.Kind.APPEND, key, value, 0)));
  }

  @Override
  public CompletableFuture<Boolean> appendAsync(String key, byte[] value) {
    return caller.deliver(change(() -> new Operation(Operation.Kind.APPEND, key, value, 0)));
  }

  @Override
  public boolean compareAndSet(String key, byte @Nullable [] expected, byte @Nullable [] value) {
    return caller.await(() -> applyCompareAndSet(key, expected, value));
  }

  @Override
  public CompletableFuture<Boolean> compareAndSetAsync(
      String key, byte @Nullable [] expected, byte @Nullable [] value) {
    return caller.deliver(applyCompareAndSet(key, expected, value));
  }

  private CompletableFuture<Lease> grant(Duration timeToLive, long timeoutNanos) {
    if (closed.hasFired()) {
      return CompletableFuture.failedFuture(closedException());
    }
    return Lease.grant(caller, timeToLive, timeoutNanos)
        .thenApply(lease -> {
          closed.onFire(lease::close, lease.end());
          return lease;
        });
  }

  @Override
  public Lease lease(Duration timeToLive) {
    CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
    try {
      return caller.await(() -> {
        CompletableFuture<Lease> granted =
            grant(Lease.requireTimeToLive(timeToLive), caller.timeLeftNanos());
        Object _ = granted.thenAcceptBoth(abandoned, (lease, done) -> lease.close());
        return granted.copy(); // An interrupt cancels this future, but the grant goes on.
      });
    } catch (CallAbandonedException e) {
      abandoned.complete(true);
      throw e;
    }
  }

  @Override
  public FencedLock lock(String name, Duration timeToLive) {
    return new FencedLock(
        MapFormat.requireUnicode(name, "name"),
        Lease.requireTimeToLive(timeToLive),
        lockLeases,
        caller);
  }

  @Override
  public Watch watch(String prefix, long afterRevision) {
    if (afterRevision < 0) {
      throw new IllegalArgumentException("afterRevision=" + afterRevision + ", must be >= 0");
    }
    Watch watch = new Watch(caller, MapFormat.requireUnicode(prefix, "prefix"), afterRevision);
    closed.onFire(watch::close, watch.closed());
    watch.poll();
    return watch;
  }

  @Override
  public List<LeaseStatus> leases() {
    ByteInput in = Fields.input(callAndWait(Request.Kind.QUERY, MapFormat.Query.LEASES, 0));
    return List.copyOf(Fields.readAll(in, () -> LeaseStatus.read(in)));
  }

  @Override
  public boolean revokeLease(long id) {
    long result = MapFormat.number(callAndWait(Request.Kind.SESSION, MapFormat.Command.REVOKE, id));
    lockLeases.onRevoked(id);
    return result != MapFormat.NO_REQUEST;
  }

  @Override
  public void setQuota(long bytes) {
    callAndWait(Request.Kind.SESSION, MapFormat.Command.SET_QUOTA, bytes);
  }

  private byte[] callAndWait(Request.Kind kind, Enum<?> operation, long argument) {
    return caller.await(() ->
        call(kind, () -> MapFormat.encode(operation, "", argument, 0), caller.timeLeftNanos()));
  }

  @Override
  public void close() {
    closed.fire();
    onClose.run();
  }

  @Override
  public String toString() {
    return "ReplicatedMap[" + caller.settings().name() + "]";
  }
}
