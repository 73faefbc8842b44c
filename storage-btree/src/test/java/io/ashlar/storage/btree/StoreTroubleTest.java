package io.ashlar.storage.btree;

import static io.ashlar.storage.btree.Stores.tree;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The store with careless user code and operators. */
@Timeout(120)
class StoreTroubleTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path directory = Stores.directory(disk);

  @Test
  void anythingThatTheFunctionThrowsRollsBackAndIsNotRetried() {
    try (BTreeStore store = Stores.open(disk)) {
      for (Throwable thrown :
          List.of(new IOException(), new StackOverflowError(), new ConflictException("own"))) {
        assertThatThrownBy(() ->
                store.update(tx -> {
                  tree(tx).put(1, "x");
                  StoreTroubleTest.<RuntimeException>sneak(thrown);
                }))
            .isSameAs(thrown);
      }

      assertThat(store.<String>updateAndGet(tx -> null)).isNull();
      assertThat(Stores.content(store)).isEmpty();
      assertThat(store.stats().openReaders() + store.stats().exclusiveRuns()).isZero();
    }
  }

  @SuppressWarnings("unchecked")
  private static <X extends Throwable> void sneak(Throwable thrown) throws X {
    throw (X) thrown;
  }

  @Test
  void commitTimeoutNamesTheExclusiveTransactionThatBlocksIt() {
    try (BTreeStore store =
        BTreeStore.open(directory, Stores.tiny().maxWait(Duration.ofMillis(50)).build())) {
      assertThatThrownBy(() ->
              store.update(tx -> {
                String next = tree(tx).getOrDefault(1, "") + "x";
                tree(tx).put(2, next);
                Stores.inThread(() -> Stores.put(store, 1, 2, next)).join();
              }))
          .hasMessageContaining(Thread.currentThread().getName(), "maxWait");
    }
  }

  @Test
  void misuseIsRejectedWithAMessageThatSuggestsAFix() {
    BTreeStore store = Stores.open(disk);
    assertThatThrownBy(() -> store.update(tx -> store.update(inner -> {})))
        .hasMessageContaining("nested");
    assertThatThrownBy(() -> store.update(Transaction::commit))
        .hasMessageContaining("update commits");
    assertThatThrownBy(() -> store.updateAndGet(Stores::tree).get(1))
        .hasMessageContaining("has ended");
    assertThatThrownBy(() -> store.read(Stores::reader).size())
        .hasMessageContaining("snapshot is closed");
    assertThatThrownBy(() -> store.read(view -> view.tree(""))).hasMessageContaining("1 to 254");
    assertThatThrownBy(() -> store.read(view -> view.tree("x".repeat(255))))
        .hasMessageContaining("1 to 254");
    assertThatThrownBy(() -> Stores.open(disk)).hasMessageContaining("is open in this process");
    assertThatThrownBy(() -> store.backup(directory)).isInstanceOf(StorageException.class);
    store.close();
    store.close();
    assertThatThrownBy(store::snapshot).hasMessageContaining("is closed");
    assertThatThrownBy(store::compact).hasMessageContaining("is closed");
    assertThat(store).hasToString("BTreeStore[btree, /store]");
  }

  @Test
  void oversizedKeysAndTransactionsAreRejectedWithTheirLimitAndCannotCommit() {
    try (BTreeStore store =
        BTreeStore.open(directory, Stores.tiny().maxTransactionBytes(2_000).build())) {
      store.update(tx -> tx.tree("t").put(new byte[62], new byte[0]));
      assertThatThrownBy(() -> store.update(tx -> tx.tree("t").put(new byte[63], new byte[0])))
          .hasMessageContaining("key length 63 exceeds the maximum of 62");

      Transaction tx = store.begin(Isolation.SERIALIZABLE);
      assertThatThrownBy(() -> tree(tx).put(1, "x".repeat(2_000)))
          .hasMessageContaining("maxTransactionBytes=2000");
      assertThatThrownBy(tx::commit).hasMessageContaining("rolled back");
    }
  }

  @Test
  void readsBeyondTheLimitAreStillValidated() {
    try (BTreeStore store =
        BTreeStore.open(directory, Stores.tiny().maxTransactionBytes(2_000).build())) {
      Transaction tx = store.begin(Isolation.SERIALIZABLE);
      for (int key = 0; key < 100; key++) {
        tree(tx).put(-1, tree(tx).getForUpdate(key) + " " + tree(tx).countRange(key, key + 1));
      }
      Stores.put(store, 50, 51, "x");

      assertThatThrownBy(tx::commit).isInstanceOf(ConflictException.class);
    }
  }

  @Test
  void arraysOfTheCallerAreNeverShared() {
    try (BTreeStore store = Stores.open(disk)) {
      store.update(tx -> {
        byte[] bytes = {1};
        tx.tree("t").put(bytes, bytes);
        bytes[0] = 2;
        tx.tree("t").get(new byte[] {1})[0] = 3;
        tx.tree("t").entries(null, null).iterator().next().getValue()[0] = 4;
      });

      assertThat(store.<byte[]>read(view -> view.tree("t").get(new byte[] {1}))).containsExactly(1);
    }
  }

  /** Guards against this pitfall: an interrupt closes the file. */
  @Test
  void interruptedThreadCanUseTheStoreAndKeepsItsFlag(@TempDir Path real) {
    Thread.currentThread().interrupt();
    try (BTreeStore store = BTreeStore.open(real, Stores.tiny().build())) {
      Stores.put(store, 0, 1_000, "value");
      store.compact();
      assertThat(Stores.content(store)).hasSize(1_000);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void openingReadsNoPageOfTheTreeAndIgnoresAnotherPageSize() {
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 5_000, "value");
    }

    try (BTreeStore store = BTreeStore.open(directory)) {
      assertThat(store.stats().pagesRead()).isEqualTo(1);
      assertThat(store.verify().entries()).isEqualTo(5_000);
    }
  }

  /** Guards against this pitfall: files of different backups are mixed. */
  @Test
  void filesFromDifferentTimesOrStoresAreRejected() throws IOException {
    Path pages = directory.resolve("pages");
    Stores.open(disk).close();
    byte[] lastWeek = Files.readAllBytes(pages);
    BTreeStore store = Stores.open(disk);
    Stores.put(store, 0, 100, "value");
    store.backup(disk.getPath("/backup"));
    assertThatThrownBy(() -> store.backup(disk.getPath("/backup")))
        .hasMessageContaining("holds a store");
    store.checkpoint();
    Stores.put(store, 0, 1, "in the log");
    byte[] today = Files.readAllBytes(pages);

    assertRejected(image -> Files.write(image.resolve("pages"), lastWeek), "released");
    assertRejected(
        image ->
            Files.copy(
                image.resolve("../backup/pages"),
                image.resolve("pages"),
                StandardCopyOption.REPLACE_EXISTING),
        "another store");
    assertRejected(image -> Files.delete(image.resolve("pages")), "is missing");
    assertRejected(image -> Files.move(image.resolve("log"), image.resolve("moved")), "is missing");
    assertRejected(image -> Files.write(image.resolve("pages"), new byte[0]), "no valid meta page");
    assertRejected(
        image -> Files.write(image.resolve("pages"), Arrays.copyOf(today, 8_500)),
        "restore a backup");
    assertRejected(image -> Files.write(image.resolve("pages"), withFormat(today, 2)), "format 2");
  }

  private interface Operator {
    void change(Path directory) throws IOException;
  }

  private void assertRejected(Operator operator, String reason) throws IOException {
    CrashFileSystem image = disk.crash(CrashPolicy.PROCESS_KILL, new SplittableRandom(0));
    operator.change(Stores.directory(image));
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> Stores.open(image))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining(reason);
    }
  }

  private static byte[] withFormat(byte[] file, int format) {
    ByteBuffer changed = ByteBuffer.wrap(file.clone()).putInt(8, format);
    CRC32C checksum = new CRC32C();
    checksum.update(changed.array(), 0, 508);
    return changed.putInt(508, (int) checksum.getValue()).array();
  }

  @Test
  void failedBackupCannotBeMistakenForAnEmptyStore() {
    Path target = disk.getPath("/backup");
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 100, "value");
      disk.injectAt(2, FileFault.noSpace(), OperationKind.WRITE);
      assertThatThrownBy(() -> store.backup(target)).isInstanceOf(StorageException.class);

      assertThatThrownBy(() -> BTreeStore.open(target))
          .hasMessageContaining("backup that has failed");

      store.backup(target);
      BTreeStore.open(target).close();
    }
  }

  @Test
  void deletedFilesFailDurableCommitsAndTheDataCanBeRescued() throws IOException {
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 100, "value");
      Files.delete(directory.resolve("pages"));

      assertThatThrownBy(() -> Stores.put(store, 0, 1, "lost"))
          .hasMessageContaining("deleted or moved");
      assertThatThrownBy(store::checkpoint).hasMessageContaining("deleted or moved");
      assertThat(store.backup(disk.getPath("/rescued"))).isEqualTo(1);
    }
  }

  @Test
  void codecThatReturnsNullIsNamed() {
    StorageCodec<String> broken = StorageCodec.of(text -> null, bytes -> null);
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 1, "value");

      assertThatThrownBy(
              () -> store.read(view -> view.tree("t", StorageCodec.ints(), broken).get(0)))
          .hasMessageContaining("codec of tree t");
      assertThatThrownBy(() -> store.update(tx -> tx.tree("t", broken, broken).delete("")))
          .hasMessageContaining("codec of tree t");
    }
  }

  @Test
  void lostWriteOfAMetaPageIsRepairedFromTheOther() throws IOException {
    Path pages = directory.resolve("pages");
    Stores.open(disk).close();
    byte[] old = Files.readAllBytes(pages);
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 10, "value");
    }
    Files.write(pages, ByteBuffer.wrap(Files.readAllBytes(pages)).put(old, 0, 512).array());

    try (BTreeStore store = Stores.open(disk)) {
      assertThat(store.verify().entries()).isEqualTo(10);
    }
  }

  @Test
  void wrongDirectoryAndOptionsAreRejected() throws IOException {
    Files.createDirectory(directory);
    assertThatThrownBy(
            () -> BTreeStore.open(directory, Stores.tiny().createIfMissing(false).build()))
        .hasMessageContaining("holds no store");
    Files.createFile(directory.resolve("CURRENT"));
    assertThatThrownBy(() -> Stores.open(disk)).hasMessageContaining("LsmStore");

    List<Consumer<BTreeOptionsBuilder>> mistakes =
        List.of(
            options -> options.name(" "),
            options -> options.memoryBytes(64),
            options -> options.pageBytes(128),
            options -> options.pageBytes(4_000),
            options -> options.pageBytes(65_536),
            options -> options.logBytes(0),
            options -> options.maxTransactionBytes(0),
            options -> options.maxTransactionBytes(Long.MAX_VALUE),
            options -> options.reserveBytes(-1),
            options -> options.reserveBytes(Long.MAX_VALUE),
            options -> options.maxWait(Duration.ZERO),
            options -> options.maxWait(Duration.ofSeconds(-1)));
    for (Consumer<BTreeOptionsBuilder> mistake : mistakes) {
      assertThatThrownBy(() -> mistake.accept(BTreeOptions.builder()))
          .hasMessageContaining("must be");
    }
    assertThat(BTreeOptions.ofDefaults().toString()).contains("pageBytes=4096");
  }

  @Test
  void metersFollowTheStoreWithTheirName() {
    MeterRegistry registry = new SimpleMeterRegistry();
    BTreeStore first = Stores.inMemory();
    new BTreeMetrics(first).bindTo(registry);
    BTreeStore second = Stores.inMemory();
    new BTreeMetrics(second).bindTo(registry);
    Stores.put(second, 0, 1, "x");

    first.close();

    assertThat(registry.get("ashlar.btree.commits").tag("name", "btree").functionCounter().count())
        .isEqualTo(1);
    assertThat(registry.get("ashlar.btree.writable").gauge().value()).isEqualTo(1);
    second.close();
    assertThat(registry.getMeters()).isEmpty();
  }
}
