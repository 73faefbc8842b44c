package io.ashlar.capacity.planner.output;

import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.planner.expression.Expression;
import io.ashlar.capacity.planner.expression.Operator;
import io.ashlar.capacity.planner.output.SheetFormula.Scaled;
import io.ashlar.capacity.planner.plan.Costs;
import io.ashlar.capacity.planner.plan.Entry;
import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.SampleSummary;
import io.ashlar.capacity.planner.plan.Value;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.dhatim.fastexcel.Range;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;
import org.jspecify.annotations.Nullable;

/**
 * Writes a model as an Excel workbook: named inputs, results as live formulas, and costs.
 *
 * <p>Recalculating the workbook gives the same results as the Java model, and editing an input cell
 * has the same effect as {@code --set}.
 */
public final class WorkbookWriter {
  private static final String INPUTS = "Inputs";
  private static final String RESULTS = "Results";
  private static final String COSTS = "Costs";
  private static final String MONTHS = "Months";
  private static final String RANGES = "Ranges";
  private static final String SAMPLES = "Samples";
  private static final String HEADER_COLOR = "FF1F3A5F";
  private static final String GROUP_COLOR = "FFE8EEF5";
  private static final String INPUT_COLOR = "FF1F5FBF";
  private static final int HEADER_ROW = 3;

  private final Plan plan;
  private final Workbook workbook;
  private final Map<String, String> names = new HashMap<>();

  /** The columns of the sheet of months, by the name of the growing entry. */
  private final Map<String, Integer> columns = new LinkedHashMap<>();

  private int sampleRowCount;
  private @Nullable Worksheet sampleSheet;

  private WorkbookWriter(Plan plan, Workbook workbook) {
    this.plan = plan;
    this.workbook = workbook;
    Set<String> usedNames = new HashSet<>();
    for (String name : plan.values().keySet()) {
      names.put(name, cellName(name, usedNames));
      if (plan.isGrowing(name)) {
        // The first two columns hold the month and its date.
        columns.put(name, columns.size() + 2);
      }
    }
  }

  /** Writes the workbook; the stream stays open. */
  public static void write(Plan plan, OutputStream target) throws IOException {
    Path temporaryFile = Files.createTempFile("capacity", ".xlsx");
    try {
      try (OutputStream file = Files.newOutputStream(temporaryFile);
          Workbook workbook = new Workbook(file, "Ashlar", "1.0")) {
        workbook.properties().setTitle(plan.heading().title());
        workbook.setGlobalDefaultFont("Calibri", 11);
        new WorkbookWriter(plan, workbook).writeAll();
      }
      CachedValues.copy(temporaryFile, target);
    } finally {
      Files.delete(temporaryFile);
    }
  }

  /**
   * Returns a unique cell name that spreadsheets accept, by adding underscores. Spreadsheets read
   * {@code db1} as a cell address and {@code r} as a row, and they ignore case in names. Excel also
   * rejects every name that only begins like a row or a column, such as {@code c5_price}.
   */
  private static String cellName(String name, Set<String> usedNames) {
    String result = name;
    if (name.matches("(?i)(r|c|rc)[0-9].*")) {
      result = "_" + name;
    } else if (name.matches("(?i)[a-z]{1,3}[0-9]+|r|c|rc|true|false")) {
      result = name + "_";
    }
    while (!usedNames.add(result.toLowerCase(Locale.ROOT))) {
      result += "_";
    }
    return result;
  }

  private void writeAll() {
    Worksheet results = workbook.newWorksheet(RESULTS);
    Worksheet inputs = workbook.newWorksheet(INPUTS);
    Costs costs = Costs.of(plan);
    Worksheet cost = costs.isEmpty() ? null : workbook.newWorksheet(COSTS);
    if (plan.isGrowing()) {
      writeMonths(workbook.newWorksheet(MONTHS));
    }
    if (plan.isUncertain() || !plan.heading().timeline().limits().isEmpty()) {
      writeRanges(workbook.newWorksheet(RANGES));
    }
    writeEntries(inputs, true);
    writeEntries(results, false);
    if (cost != null) {
      writeCosts(cost, costs);
    }
  }

  /** Writes a row of live formulas for each month, with a column for each growing entry. */
  private void writeMonths(Worksheet sheet) {
    title(sheet, "Month by month", "With every input at its median.");
    List<String> titles = new ArrayList<>(List.of("Month", "Date"));
    columns.forEach((name, column) -> {
      String unit = plan.value(name).shown().unit();
      titles.add(name + (unit.isEmpty() ? "" : " (" + unit + ")"));
      sheet.width(column, titles.get(column).length() + 3);
    });
    writeHeaderRow(sheet, HEADER_ROW, titles.toArray(String[]::new));
    for (int month = 0; month < plan.months(); month++) {
      int row = HEADER_ROW + 1 + month;
      sheet.value(row, 0, month + 1);
      sheet.value(row, 1, plan.heading().timeline().month(month));
      for (Map.Entry<String, Integer> column : columns.entrySet()) {
        Value value = plan.value(column.getKey());
        double unit = value.shown().factor();
        String text =
            value.entry().isInput()
                ? growthFormula(value.entry(), row)
                : SheetFormula.translate(value.entry().formula(), unit, new Cells(month));
        formula(sheet, row, column.getValue(), text, plan.inMonth(column.getKey(), month) / unit);
        sheet.style(row, column.getValue()).format(format(value.shown().figure())).set();
      }
    }
    alignRight(sheet, 2, titles.size() - 1);
    sheet.freezePane(2, HEADER_ROW + 1);
  }

  private String growthFormula(Entry input, int row) {
    Plan.Growth growth = plan.growthOf(input);
    double perPeriod = plan.value(input.growth()).shown().factor() * growth.period();
    return "%s*(1+%s)^((A%s-1)/%s)"
        .formatted(
            names.get(input.name()),
            scaled(names.getOrDefault(input.growth(), ""), perPeriod),
            row + 1,
            SheetFormula.number(1 / growth.periodsPerMonth()));
  }

  /**
   * {@return the cells of a growing entry in a span of months from 0} The reference names its
   * sheet, because a part of a month's formula may be moved to the sheet of samples.
   */
  private String monthCells(String name, int first, int last) {
    StringBuilder letters = new StringBuilder();
    for (int rest = columns.getOrDefault(name, 0) + 1; rest > 0; rest = (rest - 1) / 26) {
      letters.insert(0, (char) ('A' + (rest - 1) % 26));
    }
    return monthRows(letters.toString(), first, last);
  }

  private static String monthRows(String column, int first, int last) {
    // Cell addresses count rows from 1, and the first month is one row below the header.
    String start = MONTHS + "!" + column + (HEADER_ROW + 2 + first);
    return first == last ? start : start + ":" + column + (HEADER_ROW + 2 + last);
  }

  private void writeRanges(Worksheet sheet) {
    title(
        sheet,
        "Ranges",
        "Fixed values: run the model again after a change. " + RangeFormatter.legend(plan));
    writeHeaderRow(sheet, HEADER_ROW, "Name", "5 %", "Median", "95 %", "Mean", "Unit");
    int row = HEADER_ROW + 1;
    for (Value value : plan.values().values()) {
      if (plan.isUncertain(value.entry().name())) {
        SampleSummary spread = RangeFormatter.spread(plan, value);
        double[] numbers = {spread.low(), spread.median(), spread.high(), spread.mean()};
        sheet.value(row, 0, value.entry().name());
        for (int i = 0; i < numbers.length; i++) {
          if (Double.isFinite(numbers[i])) {
            sheet.value(row, i + 1, numbers[i] / value.shown().factor());
            sheet.style(row, i + 1).format(format(value.shown().figure())).set();
          } else {
            sheet.value(row, i + 1, NumberFormatter.number(numbers[i]));
          }
        }
        sheet.value(row, 5, value.shown().unit());
        sheet.style(row++, 5).indent(1).set();
      }
    }
    List<List<String>> limits = ForecastRenderer.limits(plan);
    if (!limits.isEmpty()) {
      writeGroupRow(sheet, ++row, "Probability that a maximum is reached", 6);
      writeHeaderRow(sheet, ++row, ForecastRenderer.LIMIT_COLUMNS.toArray(String[]::new));
      for (List<String> limit : limits) {
        row++;
        for (int column = 0; column < limit.size(); column++) {
          sheet.value(row, column, limit.get(column));
        }
      }
    }
    alignRight(sheet, 1, 4);
    setWidths(sheet, 30, 16, 16, 16, 16, 20);
    sheet.freezePane(0, HEADER_ROW + 1);
  }

  private void writeEntries(Worksheet sheet, boolean isInput) {
    title(
        sheet,
        plan.heading().title(),
        isInput ? "Change the blue values; the results follow." : plan.heading().about());
    writeHeaderRow(
        sheet,
        HEADER_ROW,
        "Name",
        "Value",
        "Unit",
        isInput ? "Note" : "Formula",
        isInput ? "Source" : "Note");
    int row = HEADER_ROW + 1;
    String group = "";
    for (Value value : plan.values().values()) {
      if (value.entry().isInput() != isInput) {
        continue;
      }
      if (!value.entry().group().equals(group)) {
        group = value.entry().group();
        writeGroupRow(sheet, row++, group, 5);
      }
      writeEntry(sheet, row++, value);
    }
    alignRight(sheet, 1, 1);
    setWidths(sheet, 30, 16, 20, isInput ? 44 : 62, 40);
    sheet.freezePane(0, HEADER_ROW + 1);
  }

  private void writeEntry(Worksheet sheet, int row, Value value) {
    String name = value.entry().name();
    sheet.value(row, 0, name);
    sheet.value(row, 2, value.shown().unit());
    sheet.style(row, 2).indent(1).set();
    if (value.entry().isInput()) {
      sheet.value(row, 1, Double.valueOf(SheetFormula.number(value.shown().number())));
      sheet.style(row, 1).fontColor(INPUT_COLOR).format(format(value.shown().figure())).set();
      String range =
          value.entry().range() == null ? "" : "Median of " + value.entry().formulaText() + ". ";
      sheet.value(row, 3, (range + value.entry().note()).strip());
      sheet.value(row, 4, value.entry().source());
    } else {
      int month = plan.reportedMonth(name);
      boolean usesLaterMonth =
          value.entry().formula().references().stream()
              .anyMatch(used -> plan.reportedMonth(used) > 0);
      String formula =
          month > 0 || usesLaterMonth
              ? monthCells(name, month, month)
              : SheetFormula.translate(
                  value.entry().formula(), value.shown().factor(), new Cells(Cells.NAMED));
      formula(sheet, row, 1, formula, value.shown().number());
      sheet.style(row, 1).format(format(value.shown().figure())).set();
      sheet.value(row, 3, value.entry().formulaText());
      String fixed =
          SheetFormula.hasFixedPart(value.entry().formula())
              ? "FIXED VALUE: spreadsheets lack this function; run the model again after a change. "
              : "";
      sheet.value(row, 4, (fixed + value.entry().note()).strip());
    }
    Range cell = sheet.range(row, 1, row, 1);
    cell.setName(names.getOrDefault(name, name));
    cell.setFolderScope(true); // or else only this sheet knows the name
  }

  private void writeCosts(Worksheet sheet, Costs costs) {
    title(sheet, "Total cost of ownership", costs.caption());
    writeHeaderRow(
        sheet,
        HEADER_ROW,
        "Item",
        costs.isGrowing() ? "First month" : "Per month",
        costs.isGrowing() ? "Average year" : "Per year",
        "Over the period",
        "Share");
    int row = HEADER_ROW + 1;
    int first = row;
    double yearly = 0;
    int total = row + costs.groups() + costs.items().size();
    String group = "";
    for (Costs.Item item : costs.items()) {
      if (!item.group().equals(group)) {
        group = item.group();
        writeGroupRow(sheet, row++, group, 5);
      }
      sheet.value(row, 0, item.name());
      Value value = plan.value(item.name());
      String cell = names.getOrDefault(item.name(), item.name());
      boolean grows = plan.isGrowing(item.name());
      int last = plan.months() - 1;
      if (item.isOnce()) {
        formula(
            sheet,
            row,
            3,
            scaled(grows ? monthCells(item.name(), last, last) : cell, value.shown().factor()),
            item.total());
      } else {
        double monthly = value.shown().factor() * plan.units().month();
        String months = SheetFormula.number(costs.months());
        String sum =
            grows
                ? scaled("SUM(" + monthCells(item.name(), 0, last) + ")", monthly)
                : "B" + (row + 1) + "*" + months;
        formula(sheet, row, 1, scaled(cell, monthly), item.monthly());
        formula(
            sheet, row, 2, "D" + (row + 1) + "*12/" + months, item.total() * 12 / costs.months());
        formula(sheet, row, 3, sum, item.total());
        yearly += item.total() * 12 / costs.months();
      }
      formula(
          sheet,
          row,
          4,
          "IF(D%1$s=0,0,D%2$s/D%1$s)".formatted(total + 1, row + 1),
          costs.total() == 0 ? 0 : item.total() / costs.total());
      row++;
    }
    sheet.value(total, 0, "Total");
    double[] sums = {costs.monthly(), yearly, costs.total(), costs.total() == 0 ? 0 : 1};
    for (int column = 1; column <= 4; column++) {
      String letter = String.valueOf((char) ('A' + column));
      formula(
          sheet,
          total,
          column,
          "SUM(" + letter + (first + 1) + ":" + letter + total + ")",
          sums[column - 1]);
    }
    sheet.range(first, 1, total, 3).style().format("#,##0").set();
    sheet.range(first, 4, total, 4).style().format("0.0%").set();
    sheet.range(total, 0, total, 4).style().bold().fillColor(GROUP_COLOR).set();
    alignRight(sheet, 1, 4);
    setWidths(sheet, 34, 16, 16, 18, 10);
    sheet.freezePane(0, HEADER_ROW + 1);
  }

  private static String scaled(String cell, double factor) {
    return Scaled.atom(cell, factor).in(1);
  }

  private static void formula(Worksheet sheet, int row, int column, String text, double value) {
    sheet.formula(row, column, CachedValues.formula(text, value));
  }

  private static void title(Worksheet sheet, String title, String about) {
    sheet.pageOrientation("landscape");
    sheet.setFitToPage(true);
    sheet.fitToWidth((short) 1);
    sheet.fitToHeight((short) 0);
    sheet.value(0, 0, title);
    sheet.style(0, 0).bold().fontSize(15).fontColor(HEADER_COLOR).set();
    sheet.value(1, 0, about.strip());
    sheet.style(1, 0).fontColor("FF666666").set();
  }

  private static void writeHeaderRow(Worksheet sheet, int row, String... titles) {
    for (int column = 0; column < titles.length; column++) {
      sheet.value(row, column, titles[column]);
    }
    sheet
        .range(row, 0, row, titles.length - 1)
        .style()
        .bold()
        .fontColor("FFFFFFFF")
        .fillColor(HEADER_COLOR)
        .set();
  }

  /** Right-aligns the headers of numeric columns, so that they stand above their numbers. */
  private static void alignRight(Worksheet sheet, int first, int last) {
    sheet.range(HEADER_ROW, first, HEADER_ROW, last).style().horizontalAlignment("right").set();
  }

  private static void writeGroupRow(Worksheet sheet, int row, String title, int columns) {
    sheet.value(row, 0, title);
    sheet.range(row, 0, row, columns - 1).style().bold().fillColor(GROUP_COLOR).set();
  }

  private static void setWidths(Worksheet sheet, int... widths) {
    for (int column = 0; column < widths.length; column++) {
      sheet.width(column, widths[column]);
    }
  }

  /** {@return a number format with as many decimals as the figure has} */
  private static String format(String figure) {
    int point = figure.indexOf('.');
    if (figure.contains("e")) {
      return "0.000E+00";
    }
    return "#,##0" + (point < 0 ? "" : "." + "0".repeat(figure.length() - point - 1));
  }

  /** The cells of this workbook. */
  private final class Cells implements SheetFormula.Cells {
    /** Stands for the named cells, which hold the first month. */
    static final int NAMED = -1;

    /** The row of the sheet of months, from 0, or {@link #NAMED}. */
    private final int month;

    Cells(int month) {
      this.month = month;
    }

    @Override
    public Scaled entry(String name) {
      String cell =
          month != NAMED && plan.isGrowing(name)
              ? monthCells(name, month, month)
              : names.getOrDefault(name, name);
      return Scaled.atom(cell, plan.value(name).shown().factor());
    }

    /** Weighs the rate of each month with the share of that month that is still kept. */
    @Override
    public Scaled accumulated(String name, String kept) {
      double step = plan.units().step();
      double factor = plan.value(name).shown().factor() * step;
      String keptMonths = "(" + kept + ")/" + SheetFormula.number(step);
      if (month == NAMED || !plan.isGrowing(name)) {
        String elapsed = month == NAMED ? "1" : monthRows("A", month, month);
        String time = kept.isEmpty() ? elapsed : "MIN(" + elapsed + "," + keptMonths + ")";
        return new Scaled(entry(name).text() + "*" + time, factor, Operator.TIMES.precedence());
      }
      String rates = monthCells(name, 0, month);
      if (kept.isEmpty()) {
        return Scaled.atom("SUM(" + rates + ")", factor);
      }
      String retainedFraction =
          "(%s-%s+%s)".formatted(keptMonths, month + 1, monthRows("A", 0, month));
      return Scaled.atom(
          "SUMPRODUCT(%1$s*((%2$s>=1)+(%2$s>0)*(%2$s<1)*%2$s))".formatted(rates, retainedFraction),
          factor);
    }

    @Override
    public double value(Expression expression) {
      return plan.evaluate(expression, Math.max(0, month));
    }

    @Override
    public String range(List<String> formulas, List<Double> values) {
      Worksheet sheet = sampleSheet;
      if (sheet == null) {
        sheet = workbook.newWorksheet(SAMPLES);
        sampleSheet = sheet;
        title(sheet, "Samples", "The values that percentiles are read from, in base units.");
      }
      int row = HEADER_ROW + sampleRowCount++;
      for (int column = 0; column < formulas.size(); column++) {
        formula(sheet, row, column, formulas.get(column), values.get(column));
      }
      return SAMPLES + "!" + sheet.range(row, 0, row, formulas.size() - 1).toAbsoluteString();
    }
  }
}
