package io.ashlar.examples.microblog.image;

import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.resilience.Deadline;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import javax.imageio.ImageIO;
import javax.imageio.ImageReadParam;
import javax.imageio.ImageReader;
import javax.imageio.stream.ImageInputStream;
import net.coobird.thumbnailator.Thumbnails;
import net.coobird.thumbnailator.resizers.configurations.ScalingMode;

/**
 * Decodes untrusted images, and encodes them again. The result has none of their metadata.
 *
 * <p>The size of a file says little about the work that it causes, so this class also bounds the
 * decoder's work: the number of pixels, the passes over them, the metadata, and the time.
 */
final class Pictures {
  /** A small file can declare billions of pixels, so the header is checked first. */
  static final long MAX_PIXELS = 50_000_000;

  private static final int MAX_EDGE = 20_000;

  /**
   * Each scan of a progressive JPEG takes a few bytes, and makes the reader decode the whole
   * picture again. A photo has about ten of them. Later scans only refine the picture, so scans
   * beyond this limit are skipped.
   */
  private static final int MAX_PASSES = 20;

  /**
   * A file with one pixel can keep the JDK's readers busy for an hour, in more ways than a filter
   * could list. All other uploads wait meanwhile.
   */
  private static final Duration TIME_LIMIT = Duration.ofSeconds(10);

  private static final Set<String> FORMATS = Set.of("jpeg", "png", "gif");

  /** The JPEG reader completes a damaged file with grey pixels, and only warns. */
  private static final Pattern DAMAGE =
      Pattern.compile("(?i)truncated|premature end|corrupt jpeg data: bad");

  private Pictures() {}

  /** Returns the upright picture on white, or throws a {@link RequestException} with the reason. */
  static BufferedImage decode(byte[] file) {
    return decode(file, Deadline.after(TIME_LIMIT));
  }

  /** Decodes a picture, and rejects it if that has not ended by a deadline. */
  static BufferedImage decode(byte[] file, Deadline deadline) {
    try {
      return decodeUntil(deadline, file);
    } catch (RequestException e) {
      // The readers hide the failure of their input behind errors of their own.
      throw deadline.hasPassed()
          ? new RequestException(
              413, "The image takes too long to decode. Export it again as JPEG or PNG.")
          : e;
    }
  }

  private static BufferedImage decodeUntil(Deadline deadline, byte[] file) {
    try (ImageInputStream in = new ExpiringImageInput(withoutMetadata(file), deadline)) {
      Iterator<ImageReader> readers = ImageIO.getImageReaders(in);
      ImageReader reader = readers.hasNext() ? readers.next() : null;
      if (reader == null || !FORMATS.contains(reader.getFormatName().toLowerCase(Locale.ROOT))) {
        throw new RequestException(415, "The file is no JPEG, PNG or GIF image.");
      }
      try {
        reader.setInput(in, /* seekForwardOnly= */ false, /* ignoreMetadata= */ true);
        return Exif.upright(onWhite(read(reader)), file);
      } finally {
        reader.dispose();
      }
    } catch (RequestException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw damaged();
    }
  }

  private static byte[] withoutMetadata(byte[] file) {
    return Png.isPng(file) ? Png.withoutMetadata(file) : file;
  }

  private static BufferedImage read(ImageReader reader) throws IOException {
    int width = reader.getWidth(0);
    int height = reader.getHeight(0);
    if ((long) width * height > MAX_PIXELS || Math.max(width, height) > MAX_EDGE) {
      throw new RequestException(
          413,
          "The image has %s x %s pixels. The limits are %s megapixels and %s pixels on a side."
              .formatted(width, height, MAX_PIXELS / 1_000_000, MAX_EDGE));
    }
    List<String> warnings = new ArrayList<>();
    reader.addIIOReadWarningListener((source, warning) -> warnings.add(warning));
    // Skips pixels that the largest size does not need, which bounds the memory.
    int step = Math.max(1, Math.max(width, height) / ImageSize.LARGE.maxEdge);
    ImageReadParam options = reader.getDefaultReadParam();
    options.setSourceSubsampling(step, step, 0, 0);
    options.setSourceProgressivePasses(0, MAX_PASSES);
    BufferedImage picture = reader.read(0, options);
    for (String warning : warnings) {
      if (DAMAGE.matcher(warning).find()) {
        throw damaged();
      }
    }
    return picture;
  }

  private static RequestException damaged() {
    return new RequestException(
        400, "The image is damaged or incomplete. Export it again as JPEG or PNG.");
  }

  private static BufferedImage onWhite(BufferedImage decoded) {
    int colors = decoded.getColorModel().getNumColorComponents();
    if (colors > 3) { // The JDK would convert it to visibly wrong colors.
      throw new RequestException(415, "The image is in CMYK. Save it as RGB.");
    }
    BufferedImage picture =
        colors == 1 && decoded.getColorModel().hasAlpha() ? withoutGamma(decoded) : decoded;
    BufferedImage opaque =
        new BufferedImage(picture.getWidth(), picture.getHeight(), BufferedImage.TYPE_INT_RGB);
    Graphics2D canvas = opaque.createGraphics();
    canvas.drawImage(picture, 0, 0, Color.WHITE, null);
    canvas.dispose();
    return opaque;
  }

  /**
   * Converts a grayscale picture with transparency to ARGB without gamma conversion. The JDK treats
   * its samples as linear light, and would draw the picture too bright.
   */
  private static BufferedImage withoutGamma(BufferedImage grey) {
    BufferedImage picture =
        new BufferedImage(grey.getWidth(), grey.getHeight(), BufferedImage.TYPE_INT_ARGB);
    int shift = Math.max(0, grey.getSampleModel().getSampleSize(0) - Byte.SIZE);
    for (int y = 0; y < grey.getHeight(); y++) {
      for (int x = 0; x < grey.getWidth(); x++) {
        int level = grey.getRaster().getSample(x, y, 0) >> shift;
        picture.setRGB(x, y, (grey.getRGB(x, y) & 0xff000000) | (level * 0x010101));
      }
    }
    return picture;
  }

  /** Returns a JPEG file. */
  static byte[] encode(BufferedImage picture, ImageSize size) throws IOException {
    double scale =
        Math.min(1, (double) size.maxEdge / Math.max(picture.getWidth(), picture.getHeight()));
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    Thumbnails.of(picture)
        .forceSize(scaled(picture.getWidth(), scale), scaled(picture.getHeight(), scale))
        // Progressive scaling produces a black image if one side is only a few pixels long.
        .scalingMode(
            Math.min(picture.getWidth(), picture.getHeight()) * scale < 2
                ? ScalingMode.BILINEAR
                : ScalingMode.PROGRESSIVE_BILINEAR)
        .imageType(BufferedImage.TYPE_INT_RGB)
        .outputFormat("jpg")
        .outputQuality(0.85)
        .toOutputStream(file);
    return file.toByteArray();
  }

  private static int scaled(int pixels, double scale) {
    return (int) Math.max(1, Math.round(pixels * scale));
  }
}
