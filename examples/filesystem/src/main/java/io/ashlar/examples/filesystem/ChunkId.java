package io.ashlar.examples.filesystem;

import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a chunk. Its content never changes, and a name is never used again. So a replica
 * cannot be out of date: a file that is replaced gets new chunks.
 *
 * @param namespace identifies the file system, so that garbage collection never deletes the chunks
 *     of another file system
 * @param upload the number of one attempt to write a file
 * @param index the position within the file
 */
record ChunkId(long namespace, long upload, int index) {
  private static final Pattern FILE_NAME =
      Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})-(0|[1-9][0-9]{0,8})\\.chunk");

  static Optional<ChunkId> parse(String fileName) {
    Matcher parts = FILE_NAME.matcher(fileName);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new ChunkId(
            HexFormat.fromHexDigitsToLong(parts.group(1)),
            HexFormat.fromHexDigitsToLong(parts.group(2)),
            Integer.parseInt(parts.group(3))));
  }

  /** Returns the name of the file with a replica. */
  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%016x-%016x-%d.chunk", namespace, upload, index);
  }
}
