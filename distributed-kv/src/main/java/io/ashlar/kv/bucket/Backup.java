package io.ashlar.kv.bucket;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;

import io.ashlar.kv.KvException;
import io.ashlar.kv.coordinator.Binding;
import io.ashlar.kv.coordinator.CompoundCall;
import io.ashlar.kv.coordinator.ConditionalWrite;
import io.ashlar.kv.coordinator.KeyContext;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.coordinator.SiblingWrite;
import io.ashlar.kv.coordinator.TimeToLive;
import io.ashlar.kv.coordinator.WriteOperation;
import io.ashlar.kv.node.KvRuntime;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.StoredType;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.topology.TopologyBuilder;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.storage.log.file.RetryingFiles;
import io.ashlar.storage.log.file.StoreDirectory;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads backups: the definitions of all buckets, and their values without tags.
 *
 * <p>A file is a magic number followed by records. Each record has a length, a CRC-32C and a body
 * that begins with its {@link Kind}. The last record marks the end, so a truncated file is
 * detected.
 */
public final class Backup {
  private static final long MAGIC = 0x4153_484b_5642_0001L; // "ASHKVB", version 1
  private static final int MAX_RECORD_BYTES = 1 << 25;

  /** The order of the constants is part of the format. */
  private enum Kind {
    BUCKET,
    VALUE,
    END
  }

  private final KvRuntime runtime;

  public Backup(KvRuntime runtime) {
    this.runtime = runtime;
  }

  /**
   * Returns a binding for a bucket and one version of its value type.
   *
   * @param keepsOptions whether to request the given bucket's storage mode and replication factor.
   *     If false, the binding accepts whichever options the bucket has in the cluster
   */
  static Binding binding(BucketDefinition bucket, StoredType value, boolean keepsOptions) {
    return new Binding(
        new Request.Define(
            bucket.name(),
            bucket.model(),
            keepsOptions ? bucket.storage() : null,
            // 0 requests the default replication factor. Unlike an explicit factor, the default is
            // also allowed in a smaller cluster, which adds replicas as it grows.
            keepsOptions && bucket.replicas() != TopologyBuilder.DEFAULT_REPLICAS
                ? bucket.replicas()
                : 0,
            bucket.key(),
            value));
  }

  /** Writes a file, and returns the number of values in it. */
  public long write(Path file) throws IOException {
    // A backup contains all data, so we rely on createTempFile's owner-only permissions.
    Path temporary = Files.createTempFile(file.toAbsolutePath().getParent(), "backup", ".tmp");
    RetryingFiles.Cleanup cleanup = new RetryingFiles.Cleanup();
    long values = 0;
    try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      DataOutputStream out =
          new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
      out.writeLong(MAGIC);
      Topology topology = runtime.latestTopology();
      for (BucketDefinition bucket : topology.buckets()) {
        values += writeBucket(out, topology, bucket);
      }
      writeRecord(out, Kind.END, body -> {});
      out.flush();
      channel.force(true);
      cleanup.rename(temporary, file);
      fsyncDirectory(file.toAbsolutePath().getParent());
    } finally {
      cleanup.delete(temporary);
    }
    return values;
  }

  /** Makes a rename survive a power loss. Windows cannot open a directory for that. */
  private static void fsyncDirectory(@Nullable Path directory) throws IOException {
    if (directory != null && !StoreDirectory.isWindows(directory)) {
      try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
        names.force(true);
      }
    }
  }

  private long writeBucket(DataOutputStream out, Topology topology, BucketDefinition bucket)
      throws IOException {
    Binding binding = binding(bucket, bucket.values().get(0), /* keepsOptions= */ false);
    // An unresolved binding would create the bucket again if it has been dropped meanwhile.
    binding.resolve(topology);
    if (binding.wasDroppedIn(runtime.topology())) {
      return 0;
    }
    Scanner scanner = new Scanner(runtime, binding);
    BucketDefinition written = null;
    long values = 0;
    for (Optional<String> cursor = Optional.of(""); cursor.isPresent(); ) {
      Scanner.Cells page =
          scanner.next(
              cursor.get(), MAJORITY, Scanner.PAGE_ENTRIES, key -> textOf(key, bucket.key()));
      BucketDefinition current = scanner.bound().bucket();
      if (!current.equals(written)) { // also if a release has added a version of the type meanwhile
        writeRecord(out, Kind.BUCKET, current::write);
        written = current;
      }
      for (Map.Entry<byte[], Cell> entry : page.cells()) {
        Cell cell = entry.getValue();
        for (byte[] payload : payloadsOf(cell)) {
          writeRecord(
              out,
              Kind.VALUE,
              body -> {
                body.writeArray(KeyLayout.encoded(entry.getKey()));
                // Counting down from NEVER lets a value without an expiry use a single byte.
                body.writeVarint(Cell.NEVER - cell.expiresAt());
                body.writeBytes(payload, 0, payload.length);
              });
          values++;
        }
      }
      cursor = page.next();
    }
    return values;
  }

  /** Names a key without the application's classes. */
  private static String textOf(byte[] storedKey, StoredType type) {
    byte[] key = KeyLayout.encoded(storedKey);
    return Stream.of(String.class, Long.class, Integer.class, UUID.class)
        .map(common -> new Encoding<Object>(common, CompactCodec.ofDefaults()))
        .filter(encoding -> encoding.stored().equals(type))
        .map(encoding -> encoding.decode(key, type).toString())
        .findAny()
        .orElse("0x" + HexFormat.of().formatHex(key) + ", which a scan in the application decodes");
  }

  private static Collection<byte[]> payloadsOf(Cell cell) {
    return cell.hasSiblings() ? SiblingSet.of(cell).values() : List.of(Fields.rest(cell.payload()));
  }

  private static void writeRecord(DataOutputStream out, Kind kind, Consumer<ByteOutput> writer)
      throws IOException {
    byte[] body =
        Fields.encode(bytes -> {
          Fields.writeEnum(bytes, kind);
          writer.accept(bytes);
        });
    out.writeInt(body.length);
    out.writeInt(checksum(body));
    out.write(body);
  }

  private static int checksum(byte[] body) {
    CRC32C checksum = new CRC32C();
    checksum.update(body);
    return (int) checksum.getValue();
  }

  /** Verifies a file, writes the values of the named buckets or else of all, and counts them. */
  public long restore(Path file, Set<String> names) throws IOException {
    Topology topology = runtime.latestTopology();
    Map<String, BucketDefinition> buckets = new LinkedHashMap<>();
    Set<String> available =
        read(file, names, bucket -> buckets.put(bucket.name(), bucket), this::requireSendable);
    for (String name : names) {
      if (!available.contains(name)) {
        throw new KvException(
            "the backup has no bucket " + name + ", only " + available + ". Nothing was restored");
      }
    }
    for (BucketDefinition bucket : buckets.values()) {
      if (topology.bucket(bucket.name()) != null
          && new Scanner(
                      runtime, binding(bucket, bucket.values().get(0), /* keepsOptions= */ false))
                  .size()
              > 0) {
        throw new KvException(
            "the bucket "
                + bucket.name()
                + " has values, and a restore would mix them with older ones. Nothing was restored. Empty it first with clear(), KvStore.clearBucket or the tool's command clear, while nothing writes to it, or name only the buckets to restore");
      }
    }
    requireDefinable(topology, buckets.values());
    long nowMillis = runtime.time().earliestMillis();
    List<Binding> types = new ArrayList<>();
    long[] values = {0};
    try (CompoundCall call = runtime.beginCompound();
        CallWindow window = new CallWindow(runtime, call)) {
      read(
          file,
          names,
          bucket -> {
            types.clear();
            bucket.values().forEach(type -> types.add(bindingFor(topology, bucket, type)));
          },
          value -> {
            byte[] key = Fields.readArray(value);
            long expiresAt = Cell.NEVER - value.readVarint();
            Binding binding = types.get(value.readByte());
            if (expiresAt > nowMillis) {
              byte[] bytes = Fields.rest(value);
              window.<@Nullable Void>add(
                  () -> writing(binding, key, bytes, expiresAt), done -> values[0]++);
            }
          });
    }
    return values[0];
  }

  private void requireSendable(ByteInput value) {
    value.skip(value.readLength()); // the key

    if (runtime.settings.cluster().isClient() && value.remaining() > Message.MAX_CLIENT_BODY) {
      throw new KvException(
          "the backup has a value above 1 MB, which a client cannot write: restore it through a node. Nothing was restored");
    }
  }

  /** Tries all definitions on a copy of the topology, so that a rejection leaves nothing behind. */
  private static void requireDefinable(Topology topology, Collection<BucketDefinition> buckets) {
    TopologyBuilder trial = new TopologyBuilder(topology);
    try {
      for (BucketDefinition bucket : buckets) {
        trial.apply(
            binding(bucket, bucket.values().get(0), topology.bucket(bucket.name()) == null)
                .request);
      }
    } catch (KvException e) {
      throw new KvException(
          e.getMessage()
              + ". Nothing was restored. To restore a bucket with other options, create it first",
          e);
    }
  }

  /**
   * Defines a bucket of the backup in the cluster, and returns its binding. A new bucket gets the
   * storage mode and the replication factor from the backup, and an existing one keeps its own.
   */
  private Binding bindingFor(Topology topology, BucketDefinition bucket, StoredType type) {
    Binding binding = binding(bucket, type, topology.bucket(bucket.name()) == null);
    runtime.request(binding.request);
    return binding;
  }

  private Operation<@Nullable Void> writing(
      Binding binding, byte[] key, byte[] value, long expiresAt) {
    if (binding.request.model() == Model.SIBLINGS) {
      KeyContext empty =
          KeyContext.of(binding.request.name(), key, /* bound= */ null, SiblingSet.EMPTY);
      return new SiblingWrite(runtime.coordinator(), binding, key, empty, value, MAJORITY);
    } else if (binding.request.model() == Model.CONDITIONAL) {
      return new ConditionalWrite(
          runtime.coordinator(), binding, key, Cell.value(value, expiresAt), TimeToLive.AS_IN_CELL);
    }
    return new WriteOperation(
            runtime.coordinator(), binding, key, Cell.value(value, expiresAt), MAJORITY)
        .expiringAfter(TimeToLive.AS_IN_CELL);
  }

  /** Reads the named buckets or else all, and returns the names of all buckets in the file. */
  private static Set<String> read(
      Path file, Set<String> names, Consumer<BucketDefinition> buckets, Consumer<ByteInput> values)
      throws IOException {
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      if (in.readLong() != MAGIC) {
        throw new KvException(
            file + " is not a backup, or has a format that this release cannot read");
      }
      Set<String> available = new TreeSet<>();
      boolean isChosen = false;
      for (ByteInput body = readRecord(in, file); ; body = readRecord(in, file)) {
        switch (Fields.readEnum(body, Kind.values())) {
          case BUCKET -> {
            BucketDefinition bucket = BucketDefinition.read(body);
            available.add(bucket.name());
            isChosen = names.isEmpty() || names.contains(bucket.name());
            if (isChosen) {
              buckets.accept(bucket);
            }
          }
          case VALUE -> {
            if (isChosen) {
              values.accept(body);
            }
          }
          case END -> {
            return available;
          }
        }
      }
    } catch (EOFException e) {
      throw new KvException("the backup " + file + " is truncated; nothing was restored");
    }
  }

  private static ByteInput readRecord(DataInputStream in, Path file) throws IOException {
    int length = in.readInt();
    int expected = in.readInt();
    byte[] body = length < 1 || length > MAX_RECORD_BYTES ? new byte[0] : in.readNBytes(length);
    if (body.length == 0 || body.length != length || checksum(body) != expected) {
      throw new KvException(
          "the backup " + file + " is corrupt or truncated; nothing was restored");
    }
    return Fields.input(body);
  }
}
