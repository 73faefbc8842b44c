package io.ashlar.examples.microblog.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.awt.Color;
import java.awt.color.ColorSpace;
import java.awt.color.ICC_Profile;
import java.awt.image.BufferedImage;
import java.awt.image.DataBuffer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import javax.imageio.ImageIO;
import javax.imageio.ImageTypeSpecifier;
import org.junit.jupiter.api.Test;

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

  private static byte[] insert(byte[] file, int at, byte[] part) {
    return ByteBuffer.allocate(file.length + part.length)
        .put(file, 0, at)
        .put(part)
        .put(file, at, file.length - at)
        .array();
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

  @Test
  void colorProfileOfAPngIsApplied() throws IOException {
    BufferedImage grey = new BufferedImage(1, 1, BufferedImage.TYPE_INT_RGB);
    grey.setRGB(0, 0, 0x808080);
    ByteArrayOutputStream plain = new ByteArrayOutputStream();
    ImageIO.write(grey, "png", plain);
    ByteArrayOutputStream profile = new ByteArrayOutputStream();
    profile.write("iCCPlinear\0\0".getBytes(UTF_8));
    try (OutputStream packed = new DeflaterOutputStream(profile)) {
      packed.write(ICC_Profile.getInstance(ColorSpace.CS_LINEAR_RGB).getData());
    }
    int header = 33;
    ByteBuffer png =
        ByteBuffer.allocate(plain.size() + profile.size() + 8).put(plain.toByteArray(), 0, header);
    png.putInt(profile.size() - 4)
        .put(profile.toByteArray())
        .putInt(0); // The JDK ignores checksums.
    png.put(plain.toByteArray(), header, plain.size() - header);

    assertThat(new Color(Pictures.decode(png.array()).getRGB(0, 0)).getRed()).isBetween(186, 190);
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
