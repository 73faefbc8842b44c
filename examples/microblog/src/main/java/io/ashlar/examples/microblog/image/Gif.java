package io.ashlar.examples.microblog.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;

/** The structure of a GIF file: a header and a palette, followed by extensions and images. */
final class Gif {
  private static final String SIGNATURE = "GIF8";
  private static final int HEADER_BYTES = 13;
  private static final int FLAGS_OFFSET = 10;
  private static final int HAS_PALETTE = 0x80;
  private static final int PALETTE_SIZE_MASK = 0x07;
  private static final int BYTES_PER_COLOR = 3;
  private static final byte EXTENSION = '!';
  private static final byte IMAGE = ',';

  /** The label of the extension that names the transparent color. */
  private static final byte GRAPHIC_CONTROL = (byte) 0xf9;

  private static final int GRAPHIC_CONTROL_BYTES = 8;

  private Gif() {}

  static boolean isGif(byte[] file) {
    return file.length > HEADER_BYTES
        && new String(file, 0, SIGNATURE.length(), ISO_8859_1).equals(SIGNATURE);
  }

  /**
   * Returns a file without the comments and other metadata before its first image. JDK 17's reader
   * assembles them in quadratic time, even if it is told to ignore metadata. If no image follows
   * them, the result ends early, so that the reader rejects it.
   */
  static byte[] withoutMetadata(byte[] file) {
    ByteArrayOutputStream kept = new ByteArrayOutputStream(file.length);
    int at = Math.min(HEADER_BYTES + paletteBytes(file), file.length);
    kept.write(file, 0, at);
    while (at < file.length && file[at] == EXTENSION) {
      int end = endOfExtension(file, at);
      if (end - at == GRAPHIC_CONTROL_BYTES && file[at + 1] == GRAPHIC_CONTROL) {
        kept.write(file, at, GRAPHIC_CONTROL_BYTES);
      }
      at = end;
    }
    if (at < file.length && file[at] == IMAGE) {
      kept.write(file, at, file.length - at);
    }
    return kept.toByteArray();
  }

  private static int paletteBytes(byte[] file) {
    int flags = file[FLAGS_OFFSET];
    int colors = 2 << (flags & PALETTE_SIZE_MASK);
    return (flags & HAS_PALETTE) == 0 ? 0 : colors * BYTES_PER_COLOR;
  }

  /**
   * An extension has a marker and a label of one byte each. Blocks follow, each of which begins
   * with its length, and an empty block ends them.
   */
  private static int endOfExtension(byte[] file, int start) {
    int block = start + 2;
    while (block < file.length && file[block] != 0) {
      block += 1 + Byte.toUnsignedInt(file[block]);
    }
    return Math.min(block + 1, file.length);
  }
}
