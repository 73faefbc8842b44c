package io.ashlar.capacity.scalability;

import de.siegmar.fastcsv.reader.CommentStrategy;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import io.ashlar.capacity.InputFileException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads CSV files: those of k6, JMeter, Locust and JMH, and any other table with a heading. */
final class CsvResults {

  private final String file;
  private final Iterator<CsvRecord> records;
  private final List<String> names = new ArrayList<>();
  private List<String> cells = List.of();
  private int line = 1;

  private CsvResults(String file, Iterator<CsvRecord> records) {
    this.file = file;
    this.records = records;
  }

  static Table read(String file, String head, Reader reader) {
    String heading =
        head.lines()
            .filter(text -> !text.isBlank() && !text.startsWith("#"))
            .findFirst()
            .orElseThrow(() -> new InputFileException(file, 1, "the file has no heading"))
            .replaceAll("\"[^\"]*\"", "");
    char separator = heading.contains("\t") ? '\t' : heading.contains(";") ? ';' : ',';
    CsvResults results =
        new CsvResults(
            file,
            CsvReader.builder()
                .fieldSeparator(separator)
                .commentStrategy(CommentStrategy.SKIP)
                .allowExtraFields(true)
                .allowMissingFields(true)
                .ofCsvRecord(reader)
                .iterator());
    try {
      return results.read(separator);
    } catch (CsvParseException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new InputFileException(
          file, results.line, "the next row is not valid CSV: " + cause.getMessage());
    }
  }

  private Table read(char separator) {
    if (advance()) {
      names.addAll(cells);
    }
    if (names.size() < 2) {
      throw new InputFileException(
          file,
          line,
          "this is not the output of wrk or hey, not JSON, and not a table with commas, semicolons or tabs. JMeter needs jmeter.save.saveservice.output_format=csv with its default delimiter, and JMH needs -rf json");
    }
    if (has("metric_name", "timestamp", "metric_value")) {
      return k6();
    }
    if (has("timeStamp", "elapsed")) {
      return jmeter();
    }
    if (has("Timestamp", "User Count", "Name", "Requests/s")) {
      return locust();
    }
    if (has("Benchmark", "Mode", "Threads", "Score", "Unit")) {
      return jmh();
    }
    if (has("Name", "Request Count", "Requests/s")
        && names.get(0).equals("Type")
        && !has("User Count")) {
      throw new InputFileException(
          file,
          line,
          "Locust's summary has no user count; use the file that ends in _stats_history.csv");
    }
    return table(separator);
  }

  private Table table(char separator) {
    Table table = new Table(file, "CSV", null);
    for (int i = 0; i < names.size(); i++) {
      if (!names.get(i).isEmpty() && names.indexOf(names.get(i)) < i) {
        throw new InputFileException(file, line, "two columns are named '" + names.get(i) + "'");
      }
    }
    table.setHeading(line, names.stream().filter(name -> !name.isEmpty()).toList(), separator);
    while (next()) {
      if (cells.stream().anyMatch(cell -> cell.contains("\n"))) {
        throw new InputFileException(
            file, line, "a cell spans several lines; is a quotation mark missing?");
      }
      Map<String, String> row = new LinkedHashMap<>();
      table.columns().forEach(name -> row.put(name, cell(name)));
      table.add(line, row, 0);
    }
    return table;
  }

  private Table k6() {
    K6Samples samples = new K6Samples(file);
    while (next()) {
      samples.add(line, cell("metric_name"), cell("timestamp"), cell("metric_value"));
    }
    return samples.table();
  }

  private Table jmeter() {
    if (!has("allThreads")) {
      throw new InputFileException(
          file,
          line,
          "JMeter's log has no column allThreads; set jmeter.save.saveservice.thread_counts=true");
    }
    Table table = new Table(file, "JMeter", new Table.Layout("allThreads", "samples/s"));
    TimeSeries series = new TimeSeries(table);
    JmeterThreads threads = new JmeterThreads(table);
    boolean hasSamples = false;
    while (next()) {
      if (threads.isSubResult(cell("threadName"), cell("label"))) {
        table.note("Sub-results, such as redirects and embedded resources, were skipped.");
        continue;
      }
      // A transaction controller logs a row of its own in addition to those of its requests.
      if (!cell("responseMessage").startsWith("Number of samples in transaction")) {
        hasSamples = true;
        long second = K6Samples.second(file, line, cell("timeStamp"));
        threads.add(cell("threadName"), second, number("allThreads"), number("elapsed") / 1_000);
        series.requests(second, has("SampleCount") ? number("SampleCount") : 1);
        series.duration(second, number("elapsed") / 1_000);
        series.failed(second, cell("success").equalsIgnoreCase("false") ? 1 : 0);
      }
    }
    if (!hasSamples) {
      throw table.error(
          "the log has no samples apart from transaction controllers; turn off \"Generate parent sample\"");
    }
    threads.sumInto(series);
    if (threads.workerCount() > 1) {
      table.note("The load is the sum of the threads of " + threads.workerCount() + " workers.");
    }
    return series.ofRequests();
  }

  private Table locust() {
    TimeSeries series =
        new TimeSeries(new Table(file, "Locust", new Table.Layout("User Count", "Requests/s")));
    // Rows are numbered, because Locust sometimes writes two within one second.
    List<Double> rates = new ArrayList<>();
    int counted = 0;
    double lastTotal = Double.NaN;
    double lastTime = Double.NaN;
    while (next()) {
      if (cell("Name").equals("Aggregated")) {
        series.load(rates.size(), number("User Count"));
        series.failed(rates.size(), has("Failures/s") ? number("Failures/s") : 0);
        rates.add(number("Requests/s"));
        // Requests/s is a mean over ten seconds, which lags behind a short step, so the total is
        // better. Workers report it only every three seconds, so an increase can span several rows.
        double total = has("Total Request Count") ? number("Total Request Count") : Double.NaN;
        double time = number("Timestamp");
        if (total > lastTotal && time > lastTime) {
          Collections.fill(
              rates.subList(counted, rates.size()), (total - lastTotal) / (time - lastTime));
        } else if (total >= lastTotal) {
          continue;
        }
        counted = rates.size();
        lastTotal = total;
        lastTime = time;
      }
    }
    for (int row = 0; row < rates.size(); row++) {
      series.requests(row, rates.get(row));
    }
    return series.ofRates();
  }

  private Table jmh() {
    JmhResults results = new JmhResults(file);
    while (next()) {
      Map<String, String> parameters = new LinkedHashMap<>();
      names.stream()
          .filter(name -> name.startsWith("Param: "))
          .forEach(name -> parameters.put(name.substring("Param: ".length()), cell(name)));
      results.add(
          line,
          cell("Benchmark"),
          cell("Mode"),
          cell("Threads"),
          parameters,
          cell("Score"),
          cell("Unit"));
    }
    return results.table();
  }

  /** Advances to the next row of data. Files that were concatenated repeat their heading. */
  private boolean next() {
    while (advance()) {
      if (cells.equals(names)) {
        continue;
      }
      if (cells.size() < names.size()
          || cells.stream().skip(names.size()).anyMatch(cell -> !cell.isEmpty())) {
        throw new InputFileException(
            file,
            line,
            "the row has %s cells, but the heading has %s%s"
                .formatted(
                    cells.size(),
                    names.size(),
                    cells.size() > names.size()
                        ? "; put numbers that contain the separator in quotation marks"
                        : ""));
      }
      return true;
    }
    return false;
  }

  private boolean advance() {
    while (records.hasNext()) {
      CsvRecord record = records.next();
      line = (int) Math.min(Integer.MAX_VALUE, record.getStartingLineNumber());
      cells = record.getFields().stream().map(String::strip).toList();
      if (cells.stream().anyMatch(cell -> !cell.isEmpty())) {
        return true;
      }
    }
    return false;
  }

  private boolean has(String... columns) {
    return names.containsAll(List.of(columns));
  }

  private String cell(String column) {
    int index = names.indexOf(column);
    return index < 0 ? "" : cells.get(index);
  }

  private double number(String column) {
    return CellParser.number(file, line, cell(column));
  }
}
