package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Stores with tiny pages, so that a few hundred entries split, evict and checkpoint many times. */
public final class Stores {
  private Stores() {}

  public static BTreeOptionsBuilder tiny() {
    return BTreeOptions.builder()
        .pageBytes(256)
        .memoryBytes(16 << 10)
        .logBytes(4096)
        .reserveBytes(0)
        .executor(Runnable::run);
  }

  public static Path directory(CrashFileSystem disk) {
    return disk.getPath("/store");
  }

  public static BTreeStore open(CrashFileSystem disk) {
    return BTreeStore.open(directory(disk), tiny().build());
  }

  /** Returns the files of the log's segments, the oldest first. */
  public static List<Path> segments(CrashFileSystem disk) throws IOException {
    try (Stream<Path> files = Files.list(directory(disk).resolve("log"))) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  public static BTreeStore inMemory() {
    return open(CrashFileSystem.create());
  }

  public static BTreeStore storeOf(ReadView view) {
    return view.store;
  }

  public static Tree<Integer, String> handle(BTreeStore store) {
    return store.tree("t", StorageCodec.ints(), StorageCodec.strings());
  }

  public static Tree<byte[], byte[]> raw(BTreeStore store, String name) {
    return store.tree(name, StorageCodec.bytes(), StorageCodec.bytes());
  }

  public static TreeWriter<Integer, String> tree(Transaction tx) {
    return handle(tx.store).in(tx);
  }

  public static TreeReader<Integer, String> reader(ReadView view) {
    return handle(view.store).at(view);
  }

  public static void put(BTreeStore store, int from, int to, String value) {
    store.useTransaction(tx -> IntStream.range(from, to).forEach(key -> tree(tx).put(key, value)));
  }

  public static <K, V> Map<K, V> toMap(TreeReader<K, V> tree) {
    Map<K, V> entries = new LinkedHashMap<>();
    tree.entries().forEach(entry -> entries.put(entry.getKey(), entry.getValue()));
    return entries;
  }

  public static Map<Integer, String> content(BTreeStore store) {
    return store.read(view -> toMap(reader(view)));
  }

  /** Returns the content after a crash now, and checks the recovered store. */
  public static Map<Integer, String> afterCrash(CrashFileSystem disk, CrashPolicy policy) {
    try (BTreeStore store = open(disk.crash(policy, new SplittableRandom(disk.operationCount())))) {
      assertThat(store.verify().snapshotPages()).isZero();
      return content(store);
    }
  }

  /** Runs tasks on a thread each, and rethrows the first failure. */
  public static void inParallel(int threads, IntConsumer task) {
    CompletableFuture.allOf(
            IntStream.range(0, threads)
                .mapToObj(i -> inThread(() -> task.accept(i)))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  public static CompletableFuture<Void> inThread(Runnable task) {
    return CompletableFuture.runAsync(task, runnable -> new Thread(runnable).start());
  }
}
