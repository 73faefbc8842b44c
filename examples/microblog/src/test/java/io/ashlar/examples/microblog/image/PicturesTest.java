package io.ashlar.examples.microblog.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.awt.Color;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.imageio.ImageIO;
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
  }

  @Test
  void photoOfAPhoneIsTurnedUprightAndLosesItsMetadata() throws IOException {
    byte[] plain = file("jpg", 40, 20, BufferedImage.TYPE_INT_RGB);
    // An Exif segment with the orientation 6, directly after the start of the image.
    byte[] exif =
        HexFormat.of()
            .parseHex("ffe100224578696600004d4d002a00000008000101120003000000010006000000000000");
    int afterJfif = 20;
    byte[] photo =
        ByteBuffer.allocate(plain.length - 18 + exif.length)
            .put(plain, 0, 2)
            .put(exif)
            .put(plain, afterJfif, plain.length - afterJfif)
            .array();

    BufferedImage picture = Pictures.decode(photo);

    assertThat(List.of(picture.getWidth(), picture.getHeight())).containsExactly(20, 40);
    assertThat(new String(Pictures.encode(picture, ImageSize.LARGE), UTF_8)).doesNotContain("Exif");
  }

  @Test
  void otherFormatsAndHalfFilesAreRejected() throws IOException {
    byte[] bitmap = file("bmp", 9, 9, BufferedImage.TYPE_INT_RGB);
    byte[] half = Arrays.copyOf(file("png", 99, 99, BufferedImage.TYPE_INT_RGB), 50);

    assertThatThrownBy(() -> Pictures.decode(bitmap)).hasMessageContaining("no JPEG, PNG or GIF");
    assertThatThrownBy(() -> Pictures.decode(half)).hasMessageContaining("damaged or incomplete");
  }
}
