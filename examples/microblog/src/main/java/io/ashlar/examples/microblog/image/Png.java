package io.ashlar.examples.microblog.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Stream;

/** The structure of a PNG file: a signature, followed by chunks. */
final class Png {
  private static final byte[] SIGNATURE = {(byte) 0x89, 'P', 'N', 'G', '\r', '\n', 0x1a, '\n'};

  /** The header, the palette, the transparency, the pixels and the end. */
  private static final Set<String> NEEDED_FOR_PIXELS =
      Set.of("IHDR", "PLTE", "tRNS", "IDAT", "IEND");

  private Png() {}

  static boolean isPng(byte[] file) {
    return Arrays.equals(Arrays.copyOf(file, SIGNATURE.length), SIGNATURE);
  }

  /**
   * Returns a file with only the chunks that the pixels need. Comments and color profiles are
   * compressed, so 400 KB of them can inflate to 400 MB. Telling the JDK's reader to ignore
   * metadata is not enough, because it still parses most of it if the image has a palette.
   */
  static byte[] withoutMetadata(byte[] file) {
    ByteArrayOutputStream kept = new ByteArrayOutputStream(file.length);
    kept.writeBytes(SIGNATURE);
    chunks(file)
        .filter(chunk -> NEEDED_FOR_PIXELS.contains(chunk.type(file)))
        .forEach(chunk -> kept.write(file, chunk.start(), chunk.end() - chunk.start()));
    return kept.toByteArray();
  }

  /** Returns the data of the first chunk of a type, which is empty if there is none. */
  static byte[] dataOf(byte[] file, String type) {
    return chunks(file)
        .filter(chunk -> chunk.type(file).equals(type))
        .findFirst()
        .map(chunk -> chunk.data(file))
        .orElse(new byte[0]);
  }

  /** Returns the chunks before the first one that does not fit into the file. */
  private static Stream<Chunk> chunks(byte[] file) {
    return Stream.iterate(
        Chunk.at(file, SIGNATURE.length),
        chunk -> chunk.fitsInto(file),
        chunk -> Chunk.at(file, chunk.end()));
  }

  /** A chunk consists of the length of its data, its type, its data and a checksum. */
  private record Chunk(int start, long dataLength) {
    private static final int FIELD_BYTES = 4;
    private static final int OVERHEAD_BYTES = 3 * FIELD_BYTES;

    static Chunk at(byte[] file, int start) {
      boolean hasLength = start + FIELD_BYTES <= file.length;
      return new Chunk(
          start, hasLength ? Integer.toUnsignedLong(ByteBuffer.wrap(file).getInt(start)) : 0);
    }

    boolean fitsInto(byte[] file) {
      return dataLength <= file.length - start - OVERHEAD_BYTES;
    }

    int end() {
      return Math.toIntExact(dataLength + start + OVERHEAD_BYTES);
    }

    String type(byte[] file) {
      return new String(file, start + FIELD_BYTES, FIELD_BYTES, ISO_8859_1);
    }

    byte[] data(byte[] file) {
      return Arrays.copyOfRange(file, start + 2 * FIELD_BYTES, end() - FIELD_BYTES);
    }
  }
}
