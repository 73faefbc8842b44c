package io.ashlar.storage.lsm.version;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The binary format of a {@link VersionEdit}: a version followed by fields, each with a tag and its
 * content. {@code docs/formats/lsm-manifest.md} describes it in detail. Numbers are big-endian and
 * have a fixed width, because edits are few and small.
 */
final class VersionEditFormat {
  static final int VERSION = 2;

  // The tags of the fields.
  private static final int COMPARATOR = 1;
  private static final int MERGE_OPERATOR = 2;
  private static final int LOG_NUMBER = 3;
  private static final int NEXT_FILE_NUMBER = 4;
  private static final int LAST_SEQUENCE = 5;
  private static final int REMOVED = 6;
  private static final int ADDED = 7;
  private static final int LOG_END = 8;

  private VersionEditFormat() {}

  static byte[] encode(VersionEdit edit) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      if (edit.comparatorName() != null) {
        out.writeByte(COMPARATOR);
        writeBytes(out, edit.comparatorName().getBytes(StandardCharsets.UTF_8));
      }
      if (edit.mergeOperatorName() != null) {
        out.writeByte(MERGE_OPERATOR);
        writeBytes(out, edit.mergeOperatorName().getBytes(StandardCharsets.UTF_8));
      }
      if (edit.logNumber().isPresent()) {
        out.writeByte(LOG_NUMBER);
        out.writeLong(edit.logNumber().getAsLong());
      }
      if (edit.nextFileNumber().isPresent()) {
        out.writeByte(NEXT_FILE_NUMBER);
        out.writeLong(edit.nextFileNumber().getAsLong());
      }
      if (edit.lastSequence().isPresent()) {
        out.writeByte(LAST_SEQUENCE);
        out.writeLong(edit.lastSequence().getAsLong());
      }
      if (edit.logEnd().isPresent()) {
        out.writeByte(LOG_END);
        out.writeLong(edit.logEnd().getAsLong());
      }
      for (VersionEdit.Removal removal : edit.removed()) {
        out.writeByte(REMOVED);
        out.writeByte(removal.level());
        out.writeLong(removal.number());
      }
      for (VersionEdit.Addition addition : edit.added()) {
        out.writeByte(ADDED);
        out.writeByte(addition.level());
        writeFile(out, addition.file());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected I/O error while encoding an edit in memory", e);
    }
    return bytes.toByteArray();
  }

  private static void writeFile(DataOutputStream out, FileMetadata file) throws IOException {
    out.writeLong(file.number());
    out.writeLong(file.sizeBytes());
    out.writeLong(file.smallestSequence());
    out.writeLong(file.largestSequence());
    out.writeLong(file.entries());
    out.writeLong(file.tombstones());
    out.writeLong(file.rangeTombstones());
    out.writeLong(file.uniqueId());
    out.writeLong(file.checksum());
    out.writeBoolean(file.keys().largestExcluded());
    writeBytes(out, file.smallest());
    writeBytes(out, file.largest());
  }

  private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  static VersionEdit decode(byte[] record) {
    ByteBuffer in = ByteBuffer.wrap(record);
    try {
      int version = in.get();
      if (version != VERSION) {
        throw new StorageException(
            "a newer store wrote this manifest: edit of version "
                + version
                + ", expected "
                + VERSION,
            null);
      }
      VersionEdit.Builder edit = VersionEdit.builder();
      while (in.hasRemaining()) {
        readField(in, edit);
      }
      return edit.build();
    } catch (BufferUnderflowException e) {
      throw new CorruptionException("an edit of the manifest ends early, at " + in.position(), e);
    }
  }

  private static void readField(ByteBuffer in, VersionEdit.Builder edit) {
    int tag = in.get();
    switch (tag) {
      case COMPARATOR -> edit.comparatorName(new String(readBytes(in), StandardCharsets.UTF_8));
      case MERGE_OPERATOR ->
          edit.mergeOperatorName(new String(readBytes(in), StandardCharsets.UTF_8));
      case LOG_NUMBER -> edit.logNumber(in.getLong());
      case NEXT_FILE_NUMBER -> edit.nextFileNumber(in.getLong());
      case LAST_SEQUENCE -> edit.lastSequence(in.getLong());
      case LOG_END -> edit.logEnd(in.getLong());
      case REMOVED -> edit.removed(in.get(), in.getLong());
      case ADDED -> edit.added(in.get(), readFile(in));
      default ->
          throw new StorageException(
              "a newer store wrote this manifest: unknown field " + tag + " of an edit", null);
    }
  }

  private static FileMetadata readFile(ByteBuffer in) {
    long number = in.getLong();
    long sizeBytes = in.getLong();
    long smallestSequence = in.getLong();
    long largestSequence = in.getLong();
    long entries = in.getLong();
    long tombstones = in.getLong();
    long rangeTombstones = in.getLong();
    long uniqueId = in.getLong();
    long checksum = in.getLong();
    boolean largestExcluded = in.get() != 0;
    byte[] smallest = readBytes(in);
    byte[] largest = readBytes(in);
    return new FileMetadata(
        number,
        sizeBytes,
        new KeyRange(smallest, largest, largestExcluded),
        smallestSequence,
        largestSequence,
        entries,
        tombstones,
        rangeTombstones,
        uniqueId,
        checksum);
  }

  private static byte[] readBytes(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new CorruptionException(
          "an edit of the manifest has a length of "
              + length
              + " with "
              + in.remaining()
              + " bytes left");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
