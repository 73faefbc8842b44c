package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.RaftJournal.Period;
import io.ashlar.examples.course.homework.RaftJournal.State;
import io.ashlar.examples.course.homework.raft.Role;
import io.ashlar.examples.simulators.svg.Svg;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Draws a run as one row for each member, with its roles, its terms and its faults over time. */
final class RaftDrawing {
  private static final int WIDTH = 880;
  private static final int LEFT = 40;
  private static final int PLOT_WIDTH = WIDTH - LEFT - 30;
  private static final int TOP = 76;
  private static final int ROW_HEIGHT = 52;
  private static final int BAR_HEIGHT = 14;
  private static final int DIGIT_WIDTH = 7;
  private static final int MAX_TICKS = 12;

  private final Svg svg = new Svg();
  private final long endMillis;

  private RaftDrawing(long endMillis) {
    // The margin makes the last state visible, which is the wrong one in a failed run.
    this.endMillis = endMillis + endMillis / 50 + 1;
  }

  /** Writes the drawing, and returns its path within this module. */
  static Path write(String name, List<RaftHost> hosts, long endMillis) {
    try {
      Path file = Files.createDirectories(Path.of("target/raft")).resolve(name + ".svg");
      return Files.writeString(file, new RaftDrawing(endMillis).render(hosts));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String render(List<RaftHost> hosts) {
    String title = "Roles and terms of a Raft cluster";
    int bottom = TOP + hosts.size() * ROW_HEIGHT;
    svg.text("title", LEFT, 28, title);
    drawLegend();
    drawAxis(bottom);
    for (int row = 0; row < hosts.size(); row++) {
      drawMember(hosts.get(row), TOP + row * ROW_HEIGHT);
    }
    return svg.document(title, WIDTH, bottom + 32);
  }

  private void drawLegend() {
    int x = LEFT;
    for (Role role : Role.values()) {
      svg.rect(color(role), x, 44, 20, BAR_HEIGHT);
      svg.text("", x + 26, 56, role.name().toLowerCase(Locale.ROOT));
      x += 110;
    }
    svg.rect("shade", x, 42, 20, 18).text("", x + 26, 56, "cut off by a partition");
    svg.line("bad dashed wide", x + 185, 51, x + 208, 51).text("", x + 214, 56, "crashed");
    svg.text("small end", LEFT + PLOT_WIDTH, 56, "Numbers are terms.");
  }

  private void drawAxis(int bottom) {
    long step = 1;
    for (int i = 0; endMillis / step > MAX_TICKS; i++) {
      step = i % 2 == 0 ? step * 5 : step * 2;
    }
    for (long millis = 0; millis <= endMillis; millis += step) {
      svg.line("grid", x(millis), TOP, x(millis), bottom);
      svg.text("small middle", x(millis), bottom + 16, millis + " ms");
    }
  }

  private void drawMember(RaftHost host, int top) {
    int barTop = top + 24;
    int middle = barTop + BAR_HEIGHT / 2;
    svg.text("heading end", LEFT - 12, middle + 4, host.name());
    List<Period> periods = host.journal.periods();
    Svg labels = new Svg();
    long labeledTerm = -1;
    double labelEnd = 0;
    for (int i = 0; i < periods.size(); i++) {
      State state = periods.get(i).state();
      double left = x(periods.get(i).startMillis());
      double right = x(i + 1 < periods.size() ? periods.get(i + 1).startMillis() : endMillis);
      if (state.isCutOff()) {
        svg.rect("shade", left, top + 4, right - left, ROW_HEIGHT - 8);
      }
      if (state.role() == null) {
        svg.line("bad dashed wide", left, middle, right, middle);
      } else {
        svg.rect(color(state.role()), left, barTop, right - left, BAR_HEIGHT);
      }
      // A label moves right to avoid the previous one, and is left out if its term is over by then.
      double labelStart = Math.max(left, labelEnd);
      if (state.term() != labeledTerm && labelStart <= right) {
        String term = String.valueOf(state.term());
        labels.line("", labelStart, barTop - 4, labelStart, barTop + BAR_HEIGHT);
        labels.text("", labelStart, barTop - 6, term);
        labeledTerm = state.term();
        labelEnd = labelStart + (term.length() + 1) * DIGIT_WIDTH;
      }
    }
    svg.group("g", "", labels);
  }

  private double x(long millis) {
    return LEFT + (double) PLOT_WIDTH * millis / endMillis;
  }

  private static String color(Role role) {
    return switch (role) {
      case FOLLOWER -> "grid";
      case CANDIDATE -> "c1";
      case LEADER -> "c2";
    };
  }
}
