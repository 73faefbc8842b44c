package io.ashlar.storage.lsm.tool;

import io.ashlar.storage.lsm.LsmStats;
import java.util.List;
import java.util.Locale;

/**
 * Draws the levels of a tree as an SVG image that follows the reader's light or dark color scheme.
 * Each level has a bar. Its width is proportional to the square root of the level's size, because
 * levels differ by factors of ten.
 */
final class LevelPicture {
  private static final int WIDTH = 640;
  private static final int ROW_HEIGHT = 34;
  private static final int MARGIN = 14;
  private static final int BAR_LEFT = 76;
  private static final int LABEL_WIDTH = 200;
  private static final String STYLE =
      """
      <style>
      .paper{fill:#fff} text{fill:#333} .bar{fill:#3a7ca5} .note{fill:#666}
      @media(prefers-color-scheme:dark){
      .paper{fill:#181b20} text{fill:#ddd} .bar{fill:#4f9ccb} .note{fill:#999}}
      </style>
      """;

  private LevelPicture() {}

  static String draw(LsmStats stats) {
    List<LsmStats.Level> levels = stats.levels();
    long largest = levels.stream().mapToLong(LsmStats.Level::bytes).max().orElse(0);
    int height = 2 * MARGIN + ROW_HEIGHT * (levels.size() + 1);
    StringBuilder svg = new StringBuilder();
    appendLine(
        svg,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\""
            + " font-family=\"sans-serif\" font-size=\"13\">",
        WIDTH,
        height);
    svg.append(STYLE);
    appendLine(svg, "<rect class=\"paper\" width=\"%d\" height=\"%d\"/>", WIDTH, height);
    for (int i = 0; i < levels.size(); i++) {
      LsmStats.Level level = levels.get(i);
      double share = largest == 0 ? 0 : Math.sqrt((double) level.bytes() / largest);
      double width = share * (WIDTH - BAR_LEFT - LABEL_WIDTH);
      int top = MARGIN + i * ROW_HEIGHT;
      appendLine(svg, "<text x=\"%d\" y=\"%d\">level %d</text>", MARGIN, top + 18, i);
      appendLine(
          svg,
          "<rect class=\"bar\" x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"%d\"/>",
          BAR_LEFT,
          top,
          width,
          ROW_HEIGHT - 8);
      appendLine(
          svg,
          "<text x=\"%.1f\" y=\"%d\">%s</text>",
          BAR_LEFT + width + 6,
          top + 18,
          describe(level));
    }
    appendLine(
        svg,
        "<text class=\"note\" x=\"%d\" y=\"%d\">%s in all, about %.0f %% of it dead."
            + " A bar twice as long stands for four times as much.</text>",
        MARGIN,
        height - MARGIN,
        size(stats.tableBytes()),
        100 * (1 - 1 / stats.spaceAmplification()));
    return svg.append("</svg>\n").toString();
  }

  @SuppressWarnings("AnnotateFormatMethod") // not worth a dependency
  private static void appendLine(StringBuilder svg, String element, Object... values) {
    svg.append(String.format(Locale.ROOT, element, values)).append('\n');
  }

  private static String describe(LsmStats.Level level) {
    return switch (level.tables()) {
      case 0 -> "empty";
      case 1 -> size(level.bytes()) + " in 1 table";
      default -> size(level.bytes()) + " in " + level.tables() + " tables";
    };
  }

  private static String size(long bytes) {
    double size = bytes / 1024.0;
    int unit = 0;
    for (; size >= 1024 && unit < 3; unit++) {
      size /= 1024;
    }
    return String.format(Locale.ROOT, "%.1f %siB", size, "KMGT".charAt(unit));
  }
}
