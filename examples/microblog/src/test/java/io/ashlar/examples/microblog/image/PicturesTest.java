package io.ashlar.examples.microblog.image;

import static io.ashlar.examples.microblog.HostileInputs.insert;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.microblog.HostileInputs;
import io.ashlar.resilience.Deadline;
import java.awt.Color;
import java.awt.image.BufferedImage;
import java.awt.image.DataBuffer;
import java.awt.image.IndexColorModel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageTypeSpecifier;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.stream.ImageOutputStream;
import javax.imageio.stream.MemoryCacheImageOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("jdk")
class PicturesTest {
  private static byte[] file(String format, int width, int height, int type) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    ImageIO.write(new BufferedImage(width, height, type), format, file);
    return file.toByteArray();
  }

  @Test
  void smallFileWithBillionsOfPixelsIsRejectedByItsHeader() throws IOException {
    byte[] png = file("png", 1, 1, BufferedImage.TYPE_BYTE_BINARY);
    ByteBuffer.wrap(png).putInt(16, 60_000).putInt(20, 60_000);

    assertThatThrownBy(() -> Pictures.decode(png)).hasMessageContaining("60000 x 60000 pixels");
  }

  @Test
  void transparencyBecomesWhiteAndAThinImageKeepsOnePixel() throws IOException {
    BufferedImage picture = Pictures.decode(file("png", 3_000, 1, BufferedImage.TYPE_INT_ARGB));

    assertThat(picture.getRGB(0, 0)).isEqualTo(Color.WHITE.getRGB());
    BufferedImage small =
        ImageIO.read(new ByteArrayInputStream(Pictures.encode(picture, ImageSize.SMALL)));
    assertThat(List.of(small.getWidth(), small.getHeight())).containsExactly(240, 1);
    assertThat(small.getRGB(120, 0)).isEqualTo(Color.WHITE.getRGB());
  }

  @Test
  void photoOfAPhoneIsTurnedUprightAndLosesItsMetadata() throws IOException {
    byte[] plain = file("jpg", 40, 20, BufferedImage.TYPE_INT_RGB);
    // An Exif segment with the orientation 6.
    byte[] exif =
        HexFormat.of()
            .parseHex("ffe100224578696600004d4d002a00000008000101120003000000010006000000000000");
    byte[] chunk =
        ByteBuffer.allocate(exif.length + 2)
            .putInt(exif.length - 10)
            .put("eXIf".getBytes(UTF_8))
            .put(exif, 10, exif.length - 10)
            .array();
    byte[] beforeJfif = insert(plain, 2, exif);
    byte[] afterJfif = insert(plain, 20, exif);
    byte[] png = insert(file("png", 40, 20, BufferedImage.TYPE_INT_RGB), 33, chunk);

    for (byte[] photo : List.of(beforeJfif, afterJfif, png)) {
      BufferedImage picture = Pictures.decode(photo);

      assertThat(List.of(picture.getWidth(), picture.getHeight())).containsExactly(20, 40);
      assertThat(new String(Pictures.encode(picture, ImageSize.LARGE), UTF_8))
          .doesNotContain("Exif");
    }
  }

  @Test
  void greyWithTransparencyKeepsItsBrightness() throws IOException {
    BufferedImage grey =
        ImageTypeSpecifier.createGrayscale(8, DataBuffer.TYPE_BYTE, false, false)
            .createBufferedImage(1, 1);
    grey.getRaster().setPixel(0, 0, new int[] {128, 255});
    ByteArrayOutputStream png = new ByteArrayOutputStream();
    ImageIO.write(grey, "png", png);

    assertThat(Pictures.decode(png.toByteArray()).getRGB(0, 0)).isEqualTo(0xff808080);
  }

  /** A compressed comment in a small upload can expand beyond the heap. */
  @Test
  void metadataIsSkippedHoweverLargeItWouldBecome() throws IOException {
    HostileInputs.images()
        .forEach((description, file) ->
            assertThat(HostileInputs.allocatedBy(() -> Pictures.decode(file)))
                .as(description)
                .isLessThan(30_000_000));
  }

  /** The reader walks its list of APP2 segments to append each one, which would take an hour. */
  @Test
  void jpegWithAMillionEmptySegmentsIsRejectedAtTheDeadline() throws IOException {
    byte[] segments = HexFormat.of().parseHex("ffe20002".repeat(1_000_000));
    byte[] jpeg = insert(file("jpg", 1, 1, BufferedImage.TYPE_INT_RGB), 20, segments);

    assertThatThrownBy(() -> Pictures.decode(jpeg, afterChecks(100, new AtomicLong())))
        .hasMessageContaining("takes too long");
  }

  @ParameterizedTest
  @ValueSource(strings = {"jpg", "png", "gif"})
  void deadlineEndsTheDecodingAtAnyRead(String format) throws IOException {
    byte[] file = file(format, 64, 64, BufferedImage.TYPE_INT_RGB);
    AtomicLong checks = new AtomicLong();
    Pictures.decode(file, afterChecks(Integer.MAX_VALUE, checks));
    assertThat(checks).hasValueGreaterThan(1);

    for (int check = 1; check <= checks.get(); check++) {
      Deadline deadline = afterChecks(check, new AtomicLong());
      assertThatThrownBy(() -> Pictures.decode(file, deadline), "check %s of %s", check, checks)
          .hasMessageContaining("takes too long");
    }
  }

  /** Returns a deadline on a clock that advances by a nanosecond whenever it is read. */
  private static Deadline afterChecks(int count, AtomicLong clock) {
    return Deadline.at(count, clock::incrementAndGet);
  }

  @ParameterizedTest
  @ValueSource(strings = {"png", "gif"})
  void paletteAndTransparencySurviveTheRemovalOfMetadata(String format) throws IOException {
    int[] colors = {Color.RED.getRGB(), Color.BLUE.getRGB()};
    IndexColorModel palette =
        new IndexColorModel(8, 2, colors, 0, false, /* trans= */ 1, DataBuffer.TYPE_BYTE);
    BufferedImage indexed = new BufferedImage(2, 1, BufferedImage.TYPE_BYTE_INDEXED, palette);
    indexed.getRaster().setSample(1, 0, 0, 1);
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    ImageIO.write(indexed, format, file);

    BufferedImage picture = Pictures.decode(file.toByteArray());

    assertThat(picture.getRGB(0, 0)).isEqualTo(Color.RED.getRGB());
    assertThat(picture.getRGB(1, 0)).isEqualTo(Color.WHITE.getRGB());
  }

  @Test
  void gifThatEndsBeforeItsPixelsIsRejected() throws IOException {
    byte[] gif = HostileInputs.images().get("GIF with a comment");

    for (int length = 14; length < 60; length++) {
      byte[] truncated = Arrays.copyOf(gif, length);
      assertThatThrownBy(() -> Pictures.decode(truncated)).hasMessageContaining("damaged");
    }
  }

  /** The damaged scan at the end shows whether the reader has come that far. */
  @Test
  void excessScansOfAProgressiveJpegAreNotDecoded() throws IOException {
    byte[] photo = progressiveJpeg();
    int end = photo.length - 2;
    String text = new String(photo, 0, end, ISO_8859_1);
    String lastScan = text.substring(text.lastIndexOf("\u00ff\u00da"));
    // The sixth byte of a scan names its color component.
    String damagedScan = lastScan.substring(0, 5) + "?" + lastScan.substring(6);
    byte[] few = insert(photo, end, damagedScan.getBytes(ISO_8859_1));
    byte[] many = insert(photo, end, (lastScan.repeat(1_000) + damagedScan).getBytes(ISO_8859_1));

    assertThat(Pictures.decode(photo).getWidth()).isEqualTo(64);
    assertThatThrownBy(() -> Pictures.decode(few)).hasMessageContaining("damaged or incomplete");
    assertThat(Pictures.decode(many).getWidth()).isEqualTo(64);
  }

  private static byte[] progressiveJpeg() throws IOException {
    ImageWriter writer = ImageIO.getImageWritersByFormatName("jpeg").next();
    ImageWriteParam options = writer.getDefaultWriteParam();
    options.setProgressiveMode(ImageWriteParam.MODE_DEFAULT);
    BufferedImage black = new BufferedImage(64, 64, BufferedImage.TYPE_INT_RGB);
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (ImageOutputStream out = new MemoryCacheImageOutputStream(file)) {
      writer.setOutput(out);
      writer.write(null, new IIOImage(black, null, null), options);
    }
    return file.toByteArray();
  }

  @Test
  void errorOfTheDecoderNamesAWayOutAndNoClass() throws IOException {
    byte[] name = "ICC_PROFILE\0".getBytes(UTF_8);
    ByteBuffer parts = ByteBuffer.allocate(40);
    parts.putInt(0xffe20012).put(name).putInt(0x01020000); // 1 of 2
    parts.putInt(0xffe20012).put(name).putInt(0x02030000); // 2 of 3
    byte[] photo = insert(file("jpg", 9, 9, BufferedImage.TYPE_INT_RGB), 20, parts.array());

    assertThatThrownBy(() -> Pictures.decode(photo))
        .hasMessageContaining("Export it again")
        .hasMessageNotContaining("Exception");
  }

  @Test
  void otherFormatsAndHalfFilesAreRejected() throws IOException {
    byte[] bitmap = file("bmp", 9, 9, BufferedImage.TYPE_INT_RGB);
    byte[] half = Arrays.copyOf(file("png", 99, 99, BufferedImage.TYPE_INT_RGB), 50);

    assertThatThrownBy(() -> Pictures.decode(bitmap)).hasMessageContaining("no JPEG, PNG or GIF");
    assertThatThrownBy(() -> Pictures.decode(half)).hasMessageContaining("damaged or incomplete");
  }
}
