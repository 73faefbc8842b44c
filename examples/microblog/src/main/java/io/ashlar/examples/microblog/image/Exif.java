package io.ashlar.examples.microblog.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.awt.image.BufferedImage;
import java.nio.ByteBuffer;
import net.coobird.thumbnailator.util.exif.ExifFilterUtils;
import net.coobird.thumbnailator.util.exif.ExifUtils;
import net.coobird.thumbnailator.util.exif.Orientation;

/**
 * A phone stores its pixels as the sensor delivers them, and the rotation as Exif metadata. The JDK
 * returns no metadata for a JPEG file whose segments have an unusual order, so this class finds it.
 */
final class Exif {
  private static final String HEADER = "Exif\0\0";
  private static final short START_OF_IMAGE = (short) 0xffd8;
  private static final short START_OF_SCAN = (short) 0xffda;

  private Exif() {}

  /** Turns a picture as its file demands. Missing or malformed metadata leaves it as it is. */
  static BufferedImage upright(BufferedImage picture, byte[] file) {
    try {
      byte[] exif = Png.isPng(file) ? inPng(file) : inJpeg(ByteBuffer.wrap(file));
      Orientation orientation = exif.length == 0 ? null : ExifUtils.getOrientationFromExif(exif);
      return orientation == null
          ? picture
          : ExifFilterUtils.getFilterForOrientation(orientation).apply(picture);
    } catch (RuntimeException malformed) {
      return picture;
    }
  }

  /** A segment is a marker, a length that counts itself, and data. */
  private static byte[] inJpeg(ByteBuffer in) {
    if (in.getShort() != START_OF_IMAGE) {
      return new byte[0];
    }
    while (in.getShort() != START_OF_SCAN) {
      byte[] data = take(in, Short.toUnsignedInt(in.getShort()) - Short.BYTES);
      if (new String(data, ISO_8859_1).startsWith(HEADER)) {
        return data;
      }
    }
    return new byte[0];
  }

  private static byte[] inPng(byte[] file) {
    byte[] data = Png.dataOf(file, "eXIf");
    return data.length == 0 ? data : (HEADER + new String(data, ISO_8859_1)).getBytes(ISO_8859_1);
  }

  /** Bounds the untrusted length before it allocates. */
  private static byte[] take(ByteBuffer in, int length) {
    byte[] data = new byte[Math.min(length, in.remaining())];
    in.get(data);
    return data;
  }
}
