package io.ashlar.capacity.scalability;

import io.ashlar.capacity.text.NumberFormatter;
import io.ashlar.capacity.text.Numeral;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Chooses the columns and rows of a table, and rejects it if the choice would be a guess. */
final class MeasurementSelector {
  private static final Pattern LOAD =
      Pattern.compile(
          "load|vus(max)?|(virtual|concurrent|active)?users|usercount|(all|num|n)?threads|clients|"
              + "connections|conns|concurrency(level)?|v?cpus?|cores|processors|nodes|workers|servers");
  private static final Pattern THROUGHPUT =
      Pattern.compile(
          "throughput|tput|(http)?(requests?|reqs?|ops|operations|transactions|queries)?(/|per)s(ec|econd)?|"
              + "(requests|reqs?|ops)sec|rps|qps|tps|(http)?reqsrate");

  /** Names that also stand for totals, sizes and offered rates. They count in a table of two. */
  private static final Pattern VAGUE_LOAD = Pattern.compile("n|c|size");

  private static final Pattern VAGUE_THROUGHPUT = Pattern.compile("x|ops|rate");

  /** Columns that number the repetitions of one test. */
  private static final Pattern REPETITION =
      Pattern.compile(
          "run(id|no)?|rep|repeat|repetition|trial|iter|iteration|round|attempt|fork|seed|date|time|timestamp");

  private final Table table;
  private final Selection selection;
  private List<Table.Row> rows;

  MeasurementSelector(Table table, Selection selection) {
    this.table = table;
    this.selection = selection;
    this.rows = table.rows();
  }

  LoadTest select() {
    selection.where().forEach(this::filter);
    Table.Layout layout = table.layout();
    String load =
        selection
            .load()
            .map(this::existing)
            .orElseGet(() -> layout != null ? layout.load() : find("load", LOAD, VAGUE_LOAD));
    String throughput =
        selection
            .throughput()
            .map(this::existing)
            .orElseGet(() ->
                layout != null
                    ? layout.throughput()
                    : find("throughput", THROUGHPUT, VAGUE_THROUGHPUT));
    if (rows.isEmpty()) {
      throw table.error("the file has no measurements");
    }
    List<LoadPoint> points = points(load, throughput);
    for (String column : table.columns()) {
      if (!column.equals(load) && !column.equals(throughput)) {
        checkOneSystem(column, load);
      }
    }
    return new LoadTest(points, table.format(), load, throughput, List.copyOf(table.notes()));
  }

  private void filter(String name, String wanted) {
    String column = existing(name);
    List<Table.Row> kept =
        rows.stream().filter(row -> matches(column, row.cell(column), wanted)).toList();
    if (kept.isEmpty()) {
      throw table.error(
          "no row has " + column + "=" + wanted + " (values: " + list(values(column)) + ")");
    }
    rows = kept;
  }

  private static boolean matches(String column, String cell, String wanted) {
    return wanted.equals("*")
        || cell.equals(wanted)
        || (column.equals(JmhResults.BENCHMARK) && cell.endsWith("." + wanted));
  }

  private String existing(String name) {
    if (table.columns().contains(name)) {
      return name;
    }
    return table.columns().stream()
        .filter(name::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(() -> table.error("there is no column '" + name + "'" + allColumns()));
  }

  private String find(String kind, Pattern names, Pattern vagueNames) {
    List<String> found = named(names);
    if (found.isEmpty() && table.columns().size() == 2) {
      found = named(vagueNames);
    }
    if (found.isEmpty()) {
      throw table.error(
          "no column has a known name for the " + kind + "; name it with --" + kind + allColumns());
    }
    List<String> candidates = new ArrayList<>(found);
    // Besides connections, the threads are those of the load generator.
    if (found.stream()
        .anyMatch(name -> letters(name).startsWith("conn") && values(name).size() > 1)) {
      candidates.removeIf(name -> letters(name).endsWith("threads"));
    }
    if (candidates.stream().anyMatch(name -> values(name).size() > 1)) {
      candidates.removeIf(name -> values(name).size() == 1);
    }
    String first = candidates.get(0);
    if (candidates.stream()
        .anyMatch(name -> rows.stream().anyMatch(row -> !row.cell(name).equals(row.cell(first))))) {
      throw table.error(
          "several columns could be the "
              + kind
              + ": "
              + list(candidates)
              + "; name one with --"
              + kind);
    }
    return first;
  }

  private List<LoadPoint> points(String load, String throughput) {
    CellParser cells = new CellParser(table, rows, List.of(load, throughput));
    List<LoadPoint> points = new ArrayList<>();
    Set<String> failing = new LinkedHashSet<>();
    for (Table.Row row : rows) {
      double users = cells.value(row, load, rows, false);
      if (users == 0) {
        table.note("Rows with a load of 0 were skipped.");
        continue;
      }
      try {
        points.add(new LoadPoint(users, cells.value(row, throughput, rows, true)));
      } catch (IllegalArgumentException e) {
        throw row.error(String.valueOf(e.getMessage()));
      }
      if (points.get(points.size() - 1).throughput() == 0) {
        table.note(
            "The throughput at load "
                + NumberFormatter.number(users)
                + " is 0. If that run failed, remove it: it distorts the fit.");
      }
      if (row.hasManyFailures()) {
        failing.add(NumberFormatter.number(users));
      }
    }
    if (!failing.isEmpty()) {
      table.note(
          "More than 1 %% of the requests failed at load %s. The throughput includes error responses."
              .formatted(list(failing)));
    }
    return points;
  }

  /** Rejects a column whose values split the rows into several series. */
  private void checkOneSystem(String column, String load) {
    Map<String, Set<String>> loadsByValue = new LinkedHashMap<>();
    for (Table.Row row : rows) {
      loadsByValue.computeIfAbsent(row.cell(column), value -> new HashSet<>()).add(row.cell(load));
    }
    boolean isDeclared =
        selection.where().entrySet().stream()
            .anyMatch(
                where -> where.getKey().equalsIgnoreCase(column) && where.getValue().equals("*"));
    if (loadsByValue.size() < 2 || isDeclared || REPETITION.matcher(letters(column)).matches()) {
      return;
    }
    Table.Layout layout = table.layout();
    boolean isLabel = layout != null && !column.equals(layout.throughput());
    List<Set<String>> series =
        loadsByValue.values().stream().filter(loads -> loads.size() > 1).toList();
    // A measured number may repeat by chance, but not as a grid of the same loads.
    boolean isNumeric =
        loadsByValue.keySet().stream()
            .allMatch(value -> value.isEmpty() || Numeral.at(value, 0) != null);
    boolean splits =
        isNumeric
            ? series.size() == loadsByValue.size() && formGrid(series)
            : series.size() > 1 || (series.size() == 1 && loadsByValue.size() == 2);
    if (isLabel || splits) {
      throw table.error(
          ("the rows compare several systems, with %1$s = %2$s; select one with --where \"%1$s=%3$s\","
                  + " or fit them as one with --where \"%1$s=*\"%4$s")
              .formatted(
                  column,
                  list(loadsByValue.keySet()),
                  loadsByValue.keySet().iterator().next(),
                  isNumeric ? ", or make it the load with --load " + column : ""));
    }
  }

  /** {@return whether the series have the same loads, or at least three loads in common} */
  private static boolean formGrid(List<Set<String>> series) {
    Set<String> shared = new HashSet<>(series.get(0));
    series.forEach(shared::retainAll);
    return shared.size() >= 3 || series.stream().allMatch(shared::equals);
  }

  private List<String> named(Pattern names) {
    return table.columns().stream().filter(name -> names.matcher(letters(name)).matches()).toList();
  }

  private Set<String> values(String column) {
    return rows.stream()
        .map(row -> row.cell(column))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private String allColumns() {
    return " (columns: " + list(table.columns()) + ")";
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT)
        .replaceAll("\\((req|requests|ops)/s(ec)?\\)|[\\s_.#-]", "");
  }

  private static String list(Collection<String> names) {
    return names.stream()
        .limit(30)
        .collect(Collectors.joining(", ", "", names.size() > 30 ? ", ..." : ""));
  }
}
