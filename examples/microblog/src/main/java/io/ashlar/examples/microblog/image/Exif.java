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
  private static final int PNG_SIGNATURE_BYTES = 8;

  private Exif() {}

  /** Turns a picture as its file demands. Missing or malformed metadata leaves it as it is. */
  static BufferedImage upright(BufferedImage picture, byte[] file) {
    try {
      ByteBuffer in = ByteBuffer.wrap(file);
      byte[] exif = in.getShort() == START_OF_IMAGE ? inJpeg(in) : inPng(in);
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
    while (in.getShort() != START_OF_SCAN) {
      byte[] data = take(in, Short.toUnsignedInt(in.getShort()) - Short.BYTES);
      if (new String(data, ISO_8859_1).startsWith(HEADER)) {
        return data;
      }
    }
    return new byte[0];
  }

  /** A chunk is a length, a type, data and a checksum. */
  private static byte[] inPng(ByteBuffer in) {
    in.position(PNG_SIGNATURE_BYTES);
    while (in.hasRemaining()) {
      int length = in.getInt();
      String type = new String(take(in, 4), ISO_8859_1);
      byte[] data = take(in, length);
      if (type.equals("eXIf")) {
        return (HEADER + new String(data, ISO_8859_1)).getBytes(ISO_8859_1);
      }
      in.position(in.position() + Integer.BYTES);
    }
    return new byte[0];
  }

  /** Bounds the untrusted length before it allocates. */
  private static byte[] take(ByteBuffer in, int length) {
    byte[] data = new byte[Math.min(length, in.remaining())];
    in.get(data);
    return data;
  }
}
