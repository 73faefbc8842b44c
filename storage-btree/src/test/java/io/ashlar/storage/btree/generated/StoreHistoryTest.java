package io.ashlar.storage.btree.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.BTreeOptionsBuilder;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Stores;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.TreeWriter;
import io.ashlar.storage.btree.VerificationReport;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.recovery.FaultHistoryContract;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** Random histories of a store, with commits that are larger than its memory. */
@Tag("generated")
class StoreHistoryTest extends FaultHistoryContract<BTreeStore, NavigableMap<Integer, String>> {
  private static final int KEYS = 300;
  private static final int MAX_TRANSACTION_BYTES = 128 << 10;

  /** Snapshots of the current run, with the content that each must keep. */
  private final List<Map.Entry<Snapshot, NavigableMap<Integer, String>>> snapshots =
      new ArrayList<>();

  private BTreeOptionsBuilder options;
  private int pageBytes;
  private Durability durability;
  private int lastValue;
  private int damages;

  StoreHistoryTest() {
    operation("small commit", 12, store -> commit(store, 1 + random().nextInt(6)));
    operation("commit larger than the memory", 4, store -> commit(store, 150));
    operation(
        "rollback",
        1,
        store -> {
          try (Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
            change(new TreeMap<>()).accept(Stores.tree(tx));
          }
        });
    operation("commit after its read was overwritten", 3, this::conflict);
    operation("callback that throws", 1, this::failInCallbacks);
    operation("overwrite one value", 3, this::overwrite);
    for (FileDamage.Kind kind : FileDamage.Kind.values()) {
      require(kind.name());
    }
    includeWindows();
    require(MAPPED_MEMORY);
    operation("transaction beyond its limit", 1, this::exceedLimit);
    operation("synced commit that changes nothing", 1, this::confirm);
    operation(
        "checkpoint",
        2,
        store -> {
          store.checkpoint();
          acknowledge(Survives.POWER_LOSS);
        });
    operation("compact", 1, BTreeStore::compact);
    operation(
        "verify",
        1,
        store -> {
          VerificationReport report = store.verify();
          assertThat(report.entries()).isEqualTo(state().size());
          assertThat(store.stats().openReaders()).isEqualTo(snapshots.size());
          assertThat(report.snapshotPages() == 0 || !snapshots.isEmpty())
              .as("no page leaks")
              .isTrue();
        });
    operation("backup", 1, store -> copy(store::backup));
    operation("open a snapshot", 1, store -> snapshots.add(Map.entry(store.snapshot(), state())));
    operation(
        "read a snapshot",
        2,
        store -> {
          if (!snapshots.isEmpty()) {
            Map.Entry<Snapshot, NavigableMap<Integer, String>> old =
                snapshots.remove(random().nextInt(snapshots.size()));
            try (Snapshot snapshot = old.getKey()) {
              assertThat(Stores.toMap(Stores.reader(snapshot))).isEqualTo(old.getValue());
            }
            old.getKey().close(); // A second close must not release the pages of another reader.
          }
        });
  }

  private enum Write {
    @Weight(5)
    PUT_LARGE,
    @Weight(75)
    PUT,
    @Weight(18)
    DELETE,
    @Weight(2)
    DELETE_RANGE
  }

  private Consumer<TreeWriter<Integer, String>> change(NavigableMap<Integer, String> model) {
    int key = random().nextInt(KEYS);
    Write kind = Choices.sample(random(), Write.class);
    if (kind == Write.PUT || kind == Write.PUT_LARGE) {
      String value =
          ++lastValue + "v".repeat(random().nextInt(kind == Write.PUT_LARGE ? 2_000 : 120));
      model.put(key, value);
      return tree -> tree.put(key, value);
    }
    if (kind == Write.DELETE) {
      model.remove(key);
      return tree -> tree.delete(key);
    }
    int end = key + random().nextInt(KEYS / 2);
    model.subMap(key, end).clear();
    return tree -> tree.deleteRange(key, end);
  }

  private void commit(BTreeStore store, int size) {
    NavigableMap<Integer, String> next = new TreeMap<>(state());
    List<Consumer<TreeWriter<Integer, String>>> changes =
        IntStream.range(0, size).mapToObj(i -> change(next)).toList();
    boolean overrides = random().nextInt(3) == 0;
    boolean isSynced = (durability == Durability.SYNC) != overrides;
    Isolation isolation = Isolation.values()[random().nextInt(Isolation.values().length)];
    write(
        next,
        isSynced ? Survives.POWER_LOSS : Survives.KILL,
        () ->
            store.useTransaction(
                isolation,
                tx -> {
                  if (overrides) {
                    tx.setDurability(isSynced ? Durability.SYNC : Durability.OS_BUFFERED);
                  }
                  changes.forEach(change -> change.accept(Stores.tree(tx)));
                }));
  }

  /** The read is validated even if the transaction has read more than it can remember. */
  private void conflict(BTreeStore store) {
    int key = random().nextInt(KEYS);
    boolean isForUpdate = random().nextBoolean();
    try (Transaction loser =
        store.begin(isForUpdate ? Isolation.REPEATABLE_READ : Isolation.SERIALIZABLE)) {
      TreeWriter<Integer, String> tree = Stores.tree(loser);
      int reads = random().nextInt(5) == 0 ? 2_000 : 1;
      int firstOther = random().nextBoolean() ? KEYS : -2 * reads;
      int decisive = random().nextInt(reads);
      for (int i = 0; i < reads; i++) {
        int read = i == decisive ? key : firstOther + 2 * i;
        assertThat(isForUpdate ? tree.getForUpdate(read) : tree.get(read))
            .isEqualTo(state().get(read));
      }
      tree.put(key + 1, "never committed");
      NavigableMap<Integer, String> next = new TreeMap<>(state());
      String value = ++lastValue + "w";
      next.put(key, value);
      write(
          next,
          durability == Durability.SYNC ? Survives.POWER_LOSS : Survives.KILL,
          () -> store.useTransaction(tx -> Stores.tree(tx).put(key, value)));
      expect(ConflictException.class, loser::commit);
    }
  }

  /** A commit of one key takes a path of its own. */
  private void overwrite(BTreeStore store) {
    int key = Objects.requireNonNullElse(state().ceilingKey(random().nextInt(KEYS)), 0);
    String value = ++lastValue + "o".repeat(random().nextInt(random().nextInt(8) == 0 ? 400 : 100));
    NavigableMap<Integer, String> next = new TreeMap<>(state());
    next.put(key, value);
    write(
        next,
        durability == Durability.SYNC ? Survives.POWER_LOSS : Survives.KILL,
        () -> Stores.put(store, key, key + 1, value));
  }

  private void failInCallbacks(BTreeStore store) {
    RuntimeException failure = new ConflictException("of another store");
    Runnable failingTransaction =
        () ->
            store.useTransaction(tx -> {
              change(new TreeMap<>()).accept(Stores.tree(tx));
              throw failure;
            });
    assertThat(expect(ConflictException.class, failingTransaction)).isSameAs(failure);
    assertThatThrownBy(() ->
            store.read(view -> {
              throw failure;
            }))
        .isSameAs(failure);
    try (Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
      change(new TreeMap<>()).accept(Stores.tree(tx));
      TreeWriter<byte[], byte[]> raw = Stores.raw(store, "t").in(tx);
      expect(IllegalArgumentException.class, () -> raw.put(new byte[pageBytes / 4], new byte[0]));
      assertThatThrownBy(tx::commit).isInstanceOf(IllegalStateException.class);
    }
    assertThat(store.stats().openReaders()).isEqualTo(snapshots.size());
  }

  private void exceedLimit(BTreeStore store) {
    String value = "v".repeat(MAX_TRANSACTION_BYTES / 3);
    expect(
        IllegalArgumentException.class,
        () ->
            store.useTransaction(
                tx -> IntStream.range(0, 3).forEach(key -> Stores.tree(tx).put(key, value))));
  }

  /**
   * Returns the exception that an action must throw. Any other exception passes through, because an
   * injected fault can strike first. The history accepts that exception only if one has struck.
   */
  private static RuntimeException expect(Class<? extends RuntimeException> type, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      if (type.isInstance(e)) {
        return e;
      }
      throw e;
    }
    throw new AssertionError("no " + type.getSimpleName() + " was thrown");
  }

  private void confirm(BTreeStore store) {
    store.useTransaction(tx -> {
      tx.setDurability(Durability.SYNC);
      if (random().nextBoolean()) {
        Stores.tree(tx).delete(KEYS);
      }
    });
    acknowledge(Survives.POWER_LOSS);
  }

  @Override
  protected int histories() {
    return Tier.select(3, 35, 2_000);
  }

  @Override
  protected NavigableMap<Integer, String> begin() {
    pageBytes = option("pageBytes", List.of(256, 512));
    return new TreeMap<>();
  }

  @Override
  protected void configure() {
    snapshots.clear();
    durability = option("durability", List.of(Durability.values()));
    options =
        Stores.tiny()
            .pageBytes(pageBytes)
            .maxTransactionBytes(MAX_TRANSACTION_BYTES)
            .durability(durability)
            .maxWait(option("maxWait", List.of(Duration.ofNanos(1), Duration.ofDays(1))))
            .memoryBytes(option("memoryBytes", List.of(16 << 10, 1 << 20)))
            .logBytes(option("logBytes", List.of(4_096, 1 << 17)))
            .reserveBytes(option("reserveBytes", List.of(0, 8_192)));
  }

  @Override
  protected BTreeStore open(Path directory) {
    return BTreeStore.open(directory, options.readOnly(false).build());
  }

  @Override
  protected NavigableMap<Integer, String> read(BTreeStore store) {
    return new TreeMap<>(Stores.content(store));
  }

  private enum SecondOpinion {
    REPAIRED_COPY,
    @Weight(30)
    NONE,
    @Weight(9)
    READ_ONLY_STORE
  }

  /** A read-only store and a repaired copy must agree with the recovered store. */
  @Override
  protected NavigableMap<Integer, String> inspect(Path directory) {
    List<NavigableMap<Integer, String>> others = new ArrayList<>();
    SecondOpinion opinion =
        Files.exists(directory.resolve("pages"))
            ? Choices.sample(random(), SecondOpinion.class)
            : SecondOpinion.NONE;
    if (opinion == SecondOpinion.REPAIRED_COPY) {
      Path copy = CrashFileSystem.create().getPath("/repaired");
      BTreeStore.repair(directory, copy);
      try (BTreeStore store = open(copy)) {
        others.add(read(store));
      }
    } else if (opinion == SecondOpinion.READ_ONLY_STORE) {
      CrashFileSystem disk = (CrashFileSystem) directory.getFileSystem();
      try (BTreeStore store = BTreeStore.open(directory, options.readOnly(true).build())) {
        others.add(read(store));
      }
      assertThat(disk.operationCount(OperationKind.WRITE)).isZero();
    }
    try (BTreeStore store = open(directory)) {
      NavigableMap<Integer, String> content = read(store);
      assertThat(others).allMatch(content::equals);
      if (random().nextInt(10) == 0) {
        assertThatThrownBy(() -> BTreeStore.open(directory, options.readOnly(true).build()))
            .hasMessageContaining("is open in");
      }
      assertThat(store.verify().snapshotPages()).isZero();
      if (random().nextInt(10) == 0) {
        damageACopy(directory);
      }
      return content;
    }
  }

  private void damageACopy(Path directory) {
    CrashFileSystem copy =
        ((CrashFileSystem) directory.getFileSystem()).crash(CrashPolicy.PROCESS_KILL, random());
    FileDamage.Kind kind = FileDamage.Kind.values()[damages++ % FileDamage.Kind.values().length];
    if (new FileDamage(options.readOnly(false).build(), random(), kind)
        .run(copy.getPath(directory.toString()))) {
      count(kind.name());
    }
  }

  @Override
  protected boolean isWritable(BTreeStore store) {
    return store.stats().isWritable();
  }

  /** The two meta pages are at the start of the data file. */
  @Override
  protected boolean isFatal(FileOperation failed, boolean isDiskFull) {
    return failed.kind() == OperationKind.WRITE
        && failed.path().endsWith("pages")
        && failed.position() < 8_192;
  }

  @Override
  protected boolean reportsFault(RuntimeException failure) {
    return failure instanceof StorageException && !(failure instanceof CorruptionException);
  }
}
