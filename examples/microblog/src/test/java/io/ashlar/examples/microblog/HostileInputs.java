package io.ashlar.examples.microblog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.management.ThreadMXBean;
import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.DeflaterOutputStream;
import javax.imageio.ImageIO;

/** Small inputs that cause much work unless they are checked first. */
public final class HostileInputs {
  /** Normalization sorts these accents by insertion, and they are in the worst order for that. */
  public static final String ACCENTS = "a" + "\u0301".repeat(20_000) + "\u0316".repeat(20_000);

  /** The lower case of a sigma depends on its word, which is searched again for each one. */
  public static final String SIGMAS = "Σ".repeat(40_000);

  /** The end of a PNG's signature and header. */
  private static final int PNG_HEADER_BYTES = 33;

  /** The end of a GIF's header and of a palette with two colors. */
  private static final int GIF_HEADER_BYTES = 19;

  private HostileInputs() {}

  /** Returns valid images of one pixel with huge metadata, by their descriptions. */
  public static Map<String, byte[]> images() throws IOException {
    byte[] zeros = deflatedZeros(400);
    Map<String, String> chunkPrefixes =
        Map.of("zTXt", "Comment\0\0", "iTXt", "Comment\0\1\0\0\0", "iCCP", "Profile\0\0");
    byte[] withoutPalette = pixel("png", BufferedImage.TYPE_INT_RGB);
    byte[] withPalette = pixel("png", BufferedImage.TYPE_BYTE_INDEXED);
    Map<String, byte[]> images = new LinkedHashMap<>();
    chunkPrefixes.forEach((type, prefix) -> {
      byte[] chunk = chunk(type, prefix, zeros);
      images.put("PNG with " + type, insert(withoutPalette, PNG_HEADER_BYTES, chunk));
      images.put("PNG with a palette and " + type, insert(withPalette, PNG_HEADER_BYTES, chunk));
    });
    byte[] gif = pixel("gif", BufferedImage.TYPE_BYTE_BINARY);
    images.put("GIF with a comment", insert(gif, GIF_HEADER_BYTES, gifComment(100_000)));
    return images;
  }

  /** Returns the number of bytes that an action allocates. */
  public static long allocatedBy(Runnable action) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    action.run();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  /** Returns a copy of a file with additional bytes at an offset. */
  public static byte[] insert(byte[] file, int at, byte[] part) {
    return ByteBuffer.allocate(file.length + part.length)
        .put(file, 0, at)
        .put(part)
        .put(file, at, file.length - at)
        .array();
  }

  private static byte[] pixel(String format, int type) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    ImageIO.write(new BufferedImage(1, 1, type), format, file);
    return file.toByteArray();
  }

  private static byte[] deflatedZeros(int megabytes) throws IOException {
    ByteArrayOutputStream deflated = new ByteArrayOutputStream();
    byte[] megabyte = new byte[1_000_000];
    try (OutputStream out = new DeflaterOutputStream(deflated)) {
      for (int i = 0; i < megabytes; i++) {
        out.write(megabyte);
      }
    }
    return deflated.toByteArray();
  }

  private static byte[] chunk(String type, String prefix, byte[] data) {
    int length = prefix.length() + data.length;
    return ByteBuffer.allocate(length + 12)
        .putInt(length)
        .put((type + prefix).getBytes(ISO_8859_1))
        .put(data)
        .putInt(0) // The JDK ignores checksums.
        .array();
  }

  /** Returns a comment that consists of blocks of one character. */
  private static byte[] gifComment(int blocks) {
    return ("!\u00fe" + "\1x".repeat(blocks) + "\0").getBytes(ISO_8859_1);
  }
}
