package io.ashlar.examples.microblog.lab;

import java.awt.Color;
import java.awt.GradientPaint;
import java.awt.Graphics2D;
import java.awt.Polygon;
import java.awt.RenderingHints;
import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Random;
import javax.imageio.ImageIO;

/** Draws the sample images, so that the repository needs no photographs. */
public final class Landscapes {
  private static final int WIDTH = 1_000;
  private static final int HEIGHT = 480;

  private Landscapes() {}

  /** {@return a JPEG file with hills at sunset, which depends only on the seed} */
  public static byte[] draw(int seed) {
    Random random = new Random(seed);
    float hue = (0.55f + 0.023f * seed) % 1;
    BufferedImage picture = new BufferedImage(WIDTH, HEIGHT, BufferedImage.TYPE_INT_RGB);
    Graphics2D canvas = picture.createGraphics();
    canvas.setRenderingHint(RenderingHints.KEY_ANTIALIASING, RenderingHints.VALUE_ANTIALIAS_ON);
    canvas.setPaint(
        new GradientPaint(0, 0, Color.getHSBColor(hue, 0.5f, 0.85f), 0, 300, new Color(0xffd9a8)));
    canvas.fillRect(0, 0, WIDTH, HEIGHT);
    canvas.setColor(new Color(0xfff6e0));
    canvas.fillOval(200 + random.nextInt(500), 130, 130, 130);
    for (int ridge = 0; ridge < 4; ridge++) {
      double phase = 6 * random.nextDouble();
      Polygon hills = new Polygon(new int[] {WIDTH, 0}, new int[] {HEIGHT, HEIGHT}, 2);
      for (int x = 0; x <= WIDTH; x += 10) {
        hills.addPoint(
            x,
            (int)
                (250
                    + 55 * ridge
                    + 30 * Math.sin(phase + x / 130.0)
                    + 12 * Math.sin(3 * phase + x / 47.0)));
      }
      canvas.setColor(Color.getHSBColor(hue + 0.04f, 0.3f + 0.1f * ridge, 0.68f - 0.15f * ridge));
      canvas.fill(hills);
    }
    canvas.dispose();
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try {
      ImageIO.write(picture, "jpg", file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return file.toByteArray();
  }
}
