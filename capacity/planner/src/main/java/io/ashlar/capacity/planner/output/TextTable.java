package io.ashlar.capacity.planner.output;

import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.Value;
import java.util.Collection;
import java.util.List;
import java.util.function.ToIntFunction;

/** A model as a table for terminals, at most 80 columns wide, in ASCII. */
public final class TextTable {
  private static final int WIDTH = 80;
  private static final int MAX_NAME_WIDTH = 30;
  private static final String ELLIPSIS = " ...";

  private final StringBuilder text = new StringBuilder();
  private final int nameWidth;
  private final int numberWidth;
  private final int unitWidth;
  private final int rangeUnitWidth;
  private final Plan plan;

  private TextTable(Plan plan, Collection<Value> values) {
    this.plan = plan;
    this.rangeUnitWidth =
        longest(values, value -> showsPercentiles(value) ? unit(value).length() : 0);
    this.nameWidth =
        Math.min(MAX_NAME_WIDTH, longest(values, value -> plan.titleOf(value).length()));
    this.numberWidth = longest(values, value -> value.shown().figure().length());
    this.unitWidth = longest(values, value -> unit(value).length());
  }

  /** {@return all inputs and results, by group} */
  public static String all(Plan plan) {
    List<Value> rows = plan.rows(plan.values().keySet());
    TextTable table = new TextTable(plan, rows);
    table.heading(plan);
    String group = "";
    for (Value value : rows) {
      if (!value.entry().group().equals(group)) {
        group = value.entry().group();
        boolean hasRanges =
            rows.stream()
                .anyMatch(other ->
                    other.entry().group().equals(value.entry().group())
                        && table.showsPercentiles(other));
        table
            .text
            .append('\n')
            .append(hasRanges ? table.withColumnTitles("  ", group) : group)
            .append('\n');
      }
      table.row("  ", value);
    }
    if (!plan.heading().timeline().limits().isEmpty()) {
      table.text.append('\n').append(ForecastRenderer.limitsText(plan));
    }
    String legend = RangeFormatter.legend(plan).strip();
    table.text.append(legend.isEmpty() ? "" : "\n");
    table.wrap(legend);
    return table.text.toString();
  }

  /** {@return the entries of the model's summary, a line for each} */
  public static String summary(Plan plan) {
    List<Value> values = plan.rows(plan.heading().summary());
    TextTable table = new TextTable(plan, values);
    if (values.stream().anyMatch(table::showsPercentiles)) {
      table.text.append(table.withColumnTitles("", "")).append('\n');
    }
    values.forEach(value -> table.row("", value));
    return table.text.toString();
  }

  /** {@return whether a row shows percentiles instead of a remark} */
  private boolean showsPercentiles(Value value) {
    return !value.entry().isInput() && RangeFormatter.varies(plan, value);
  }

  private String withColumnTitles(String indent, String title) {
    int start = indent.length() + nameWidth + 2 + numberWidth + 1 + rangeUnitWidth;
    return title
        + " ".repeat(Math.max(0, start - title.length()))
        + columns(List.of("5 %", "median", "95 %"));
  }

  private static String columns(List<String> figures) {
    return " %8s %8s %8s".formatted(figures.toArray());
  }

  private void heading(Plan plan) {
    text.append(plan.heading().title()).append('\n');
    wrap(plan.heading().about());
    List<String> features = plan.heading().features();
    wrap(features.isEmpty() ? "" : "Features: " + String.join(", ", features));
  }

  private void wrap(String paragraph) {
    int column = 0;
    for (String word : paragraph.split("\\s+", -1)) {
      if (word.isEmpty()) {
        continue;
      }
      if (column > 0 && column + 1 + word.length() > WIDTH) {
        text.append('\n');
        column = 0;
      }
      text.append(column > 0 ? " " : "").append(word);
      column += word.length() + (column > 0 ? 1 : 0);
    }
    text.append(column > 0 ? "\n" : "");
  }

  private void row(String indent, Value value) {
    String title = plan.titleOf(value);
    String number = value.shown().figure();
    String start =
        indent
            + title
            + blanks(nameWidth - title.length() + 2 + numberWidth - number.length())
            + number
            + " "
            + unit(value);
    if (showsPercentiles(value)) {
      text.append(start).append(" ".repeat(rangeUnitWidth - unit(value).length()));
      text.append(columns(RangeFormatter.spread(plan, value).figures(value.shown()))).append('\n');
      return;
    }
    String line = start + blanks(unitWidth - unit(value).length() + 2);
    text.append((line + remark(value, WIDTH - line.length())).stripTrailing()).append('\n');
  }

  private static String blanks(int count) {
    return " ".repeat(Math.max(2, count));
  }

  /** {@return the entry's note, truncated to fit; without a note, its formula if that fits} */
  private String remark(Value value, int availableWidth) {
    String note =
        plan.isFinalAmount(value)
            ? RangeFormatter.FINAL_AMOUNT
            : value.entry().note().replaceAll("\\s+", " ");
    if (value.entry().range() != null) {
      note = RangeFormatter.interval(plan, value) + (note.isEmpty() ? "" : "; " + note);
    }
    if (note.isEmpty() && !value.entry().isInput()) {
      String formula = "= " + value.entry().formulaText();
      return formula.length() <= availableWidth ? formula : "";
    }
    if (note.length() <= availableWidth) {
      return note;
    }
    int end = note.lastIndexOf(' ', availableWidth - ELLIPSIS.length());
    return end > 0 ? note.substring(0, end) + ELLIPSIS : "";
  }

  private static String unit(Value value) {
    return value.shown().unit();
  }

  private static int longest(Collection<Value> values, ToIntFunction<Value> length) {
    return Math.max(1, values.stream().mapToInt(length).max().orElse(1));
  }
}
