package io.ashlar.examples.microblog.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.awt.image.BufferedImage;
import java.nio.ByteBuffer;
import net.coobird.thumbnailator.util.exif.ExifFilterUtils;
import net.coobird.thumbnailator.util.exif.ExifUtils;
import net.coobird.thumbnailator.util.exif.Orientation;

/**
 * Applies the Exif orientation of a photo. A phone stores its pixels as the sensor delivers them,
 * and the rotation as Exif metadata. The JDK returns no metadata for a JPEG file whose segments
 * have an unusual order, so this class locates the Exif segment itself.
 */
final class Exif {
  private static final String HEADER = "Exif\0\0";
  private static final short START_OF_IMAGE = (short) 0xffd8;
  private static final short START_OF_SCAN = (short) 0xffda;

  private Exif() {}

  /**
   * Rotates or flips a picture according to its Exif orientation. Returns the picture unchanged if
   * the metadata is missing or malformed.
   */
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

  /**
   * Returns the Exif segment of a JPEG file, or no bytes. A segment consists of a marker, a length
   * that includes the length field, and data.
   */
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

  /**
   * Reads up to {@code length} bytes. The length is untrusted, so it is capped before allocating.
   */
  private static byte[] take(ByteBuffer in, int length) {
    byte[] data = new byte[Math.min(length, in.remaining())];
    in.get(data);
    return data;
  }
}
