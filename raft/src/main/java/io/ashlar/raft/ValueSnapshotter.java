package io.ashlar.raft;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.bytes.CollectionKinds;
import io.ashlar.network.bytes.SharedObjects;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.LossCheck;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Stores one value beside the description of its type, so that other releases can decode it. */
final class ValueSnapshotter<S> implements Snapshotter {
  private static final String TYPE_FILE = "type";
  private static final String VALUE_FILE = "value";

  /** Absent if no collection needs a note. */
  private static final String KINDS_FILE = "kinds";

  /** Absent if the value refers to no mutable object twice. */
  private static final String SHARED_FILE = "shared";

  /**
   * Files are read in chunks, because the JDK allocates and caches a native buffer as large as each
   * read.
   */
  private static final int CHUNK_BYTES = 1 << 16;

  private final Format<S> format;
  private final byte[] description;
  private final Supplier<S> getter;
  private final Consumer<S> setter;

  ValueSnapshotter(Format<S> format, Supplier<S> getter, Consumer<S> setter) {
    this.format = format;
    this.description = format.descriptionWithDefaults();
    this.getter = Objects.requireNonNull(getter, "getter");
    this.setter = Objects.requireNonNull(setter, "setter");
  }

  @Override
  public SnapshotTask snapshot(Path folder) {
    // A command may have split a surrogate pair. Rejecting that string would fail every snapshot,
    // and eventually stop the group.
    ByteOutput out = new ByteOutput(CHUNK_BYTES).keepUnpairedSurrogates();
    CollectionKinds kinds = new CollectionKinds();
    SharedObjects objects = new SharedObjects();
    format.write(getter.get(), out.keepCollectionKinds(kinds).keepSharedObjects(objects));
    byte[] value = out.toByteArray();
    byte[] shared = objects.isEmpty() ? null : objects.encode();
    return () -> {
      Files.write(folder.resolve(TYPE_FILE), description);
      Files.write(folder.resolve(VALUE_FILE), value);
      if (!kinds.isEmpty()) {
        Files.write(folder.resolve(KINDS_FILE), kinds.encode());
      }
      if (shared != null) {
        Files.write(folder.resolve(SHARED_FILE), shared);
      }
    };
  }

  @Override
  @SuppressWarnings("NullAway") // null only if the application has saved null
  public void restore(Path folder) throws IOException {
    byte[] writer = read(folder.resolve(TYPE_FILE));
    Decoder<S> decoder = format.decoderOf(writer);
    byte[] value = read(folder.resolve(VALUE_FILE));
    String part =
        LossCheck.ofReplicated(format, writer, description)
            .lostPart(new ByteInput(value, 0, value.length));
    if (part != null) {
      throw new CodecException(
          "the snapshot uses " + LossCheck.explain(part) + ", if it is a field");
    }
    ByteInput in = new ByteInput(value, 0, value.length).keepUnpairedSurrogates();
    if (Files.exists(folder.resolve(KINDS_FILE))) {
      in.keepCollectionKinds(CollectionKinds.decode(read(folder.resolve(KINDS_FILE))));
    }
    if (Files.exists(folder.resolve(SHARED_FILE))) {
      in.keepSharedObjects(SharedObjects.decode(read(folder.resolve(SHARED_FILE))));
    }
    setter.accept(decoder.read(in));
  }

  private static byte[] read(Path file) throws IOException {
    byte[] bytes = new byte[Math.toIntExact(Files.size(file))];
    try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
      for (int left = bytes.length; left > 0; left -= CHUNK_BYTES) {
        in.readFully(bytes, bytes.length - left, Math.min(left, CHUNK_BYTES));
      }
    }
    return bytes;
  }
}
