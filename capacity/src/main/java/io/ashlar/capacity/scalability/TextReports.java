package io.ashlar.capacity.scalability;

import io.ashlar.capacity.InputFileException;
import io.ashlar.capacity.text.NumberFormatter;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the reports that wrk and hey print. A file may hold several runs. */
final class TextReports {
  private static final Pattern WRK_START = Pattern.compile("Running \\S+ test @ (\\S+)");
  private static final Pattern WRK_LOAD = Pattern.compile("\\S+ threads and (\\S+) connections");
  private static final Pattern WRK_THREADS = Pattern.compile("(\\S+) threads and ");
  private static final Pattern WRK_TOTAL = Pattern.compile("(\\S+) requests in \\S+, ");
  private static final Pattern WRK_FAILED = Pattern.compile("Non-2xx or 3xx responses: (\\S+)");
  private static final Pattern WRK_SOCKETS =
      Pattern.compile("Socket errors: connect (\\d+), read (\\d+), write (\\d+), timeout (\\d+)");
  private static final Pattern RATE = Pattern.compile("^\\s*Requests/sec:\\s*(.*)");

  private static final Pattern HEY_COMMAND = Pattern.compile("(?:^|[\\s/$])hey\\s+(?=-|\\S*http)");
  private static final Pattern HEY_LOAD = Pattern.compile("\\s--?c[\\s=]+(\\S+)");
  private static final Pattern HEY_URL = Pattern.compile(".*(https?://[^\\s'\"]+)");
  private static final Pattern HEY_AVERAGE = Pattern.compile("^\\s*Average:\\s*(\\S+) sec");
  private static final Pattern HEY_STATUS =
      Pattern.compile("^\\s*\\[(\\d{3})]\\s+(\\d+) responses");
  private static final Pattern HEY_ERROR = Pattern.compile("^\\s*\\[(\\d+)]\\s+\\D");

  /** The concurrency of hey without the option {@code -c}. */
  private static final int HEY_DEFAULT_LOAD = 50;

  /** hey prints four decimals, so a shorter average could be wrong by more than 5 %. */
  private static final double MIN_AVERAGE_SECONDS = 0.001;

  private final String file;
  private final BufferedReader reader;
  private String line = "";
  private int number;

  private TextReports(String file, BufferedReader reader) {
    this.file = file;
    this.reader = reader;
  }

  /** The results of one run; NaN stands for one that has not been read. */
  private static final class Run {
    private final int line;
    private double load = Double.NaN;
    private double rate = Double.NaN;
    private String url = "";
    private double requests;
    private double failed;

    Run(int line) {
      this.line = line;
    }

    void addTo(Table table, String loadColumn) {
      Map<String, String> cells = new LinkedHashMap<>();
      cells.put("url", url);
      cells.put(loadColumn, String.valueOf(load));
      cells.put("Requests/sec", String.valueOf(rate));
      table.add(line, cells, requests == 0 ? 0 : failed / requests);
    }
  }

  static boolean isWrk(String head) {
    return head.contains(" threads and ") && head.contains(" test @ ");
  }

  static boolean isHey(String head) {
    return head.contains("Slowest:") && head.contains("Requests/sec:");
  }

  static Table wrk(String file, BufferedReader reader) throws IOException {
    return new TextReports(file, reader).wrk();
  }

  static Table hey(String file, BufferedReader reader) throws IOException {
    return new TextReports(file, reader).hey();
  }

  private Table wrk() throws IOException {
    Table table = new Table(file, "wrk", new Table.Layout("connections", "Requests/sec"));
    Run run = null;
    while (next()) {
      Matcher start = WRK_START.matcher(line);
      if (start.find()) {
        checkEnded(run);
        run = new Run(number);
        run.url = start.group(1);
      } else if (run != null) {
        double requested = find(WRK_LOAD, Double.NaN);
        if (!Double.isNaN(requested)) {
          run.load = requested - requested % find(WRK_THREADS, 1);
          if (run.load < requested) {
            table.note(
                "wrk opens the same number of connections for each thread, so the connections were rounded down to a multiple of the threads.");
          }
        }
        run.requests = find(WRK_TOTAL, run.requests);
        run.failed += find(WRK_FAILED, 0);
        Matcher sockets = WRK_SOCKETS.matcher(line);
        for (int group = 1; group <= 4 && sockets.find(0); group++) {
          run.failed += CellParser.number(file, number, sockets.group(group));
        }
        if (sockets.find(0) && !sockets.group(1).equals("0")) {
          table.note(
              "The run in line %s had %s connect errors, so its true load may be below its %s connections."
                  .formatted(run.line, sockets.group(1), NumberFormatter.number(run.load)));
        }
        run.rate = find(RATE, run.rate);
        if (!Double.isNaN(run.rate) && !Double.isNaN(run.load)) {
          checkSucceeded(run);
          run.addTo(table, "connections");
          run = null;
        }
      }
    }
    checkEnded(run);
    return table;
  }

  private void checkEnded(@Nullable Run run) {
    if (run != null) {
      throw new InputFileException(
          file, run.line, "this run has no connections or no Requests/sec; remove it if it failed");
    }
  }

  private void checkSucceeded(Run run) {
    if (run.rate == 0) {
      throw new InputFileException(
          file, run.line, "this run has 0 Requests/sec, so it failed; remove or repeat it");
    }
  }

  private Table hey() throws IOException {
    Table table = new Table(file, "hey", new Table.Layout("concurrency", "Requests/sec"));
    List<Run> runs = new ArrayList<>();
    String url = "";
    double commanded = Double.NaN;
    double average = 0;
    boolean isInErrors = false;
    while (next()) {
      Matcher command = HEY_COMMAND.matcher(line);
      if (command.find()) {
        line = " " + line.substring(command.end()); // A wrapper such as taskset has its own -c.
        commanded = find(HEY_LOAD, HEY_DEFAULT_LOAD);
        Matcher target = HEY_URL.matcher(line);
        url = target.lookingAt() ? target.group(1) : url;
      }
      average = find(HEY_AVERAGE, average);
      double rate = find(RATE, Double.NaN);
      if (!Double.isNaN(rate)) {
        Run run = new Run(number);
        run.url = url;
        run.rate = rate;
        run.load = Double.isNaN(commanded) ? concurrency(table, rate, average) : commanded;
        checkSucceeded(run);
        runs.add(run);
        commanded = Double.NaN;
        average = 0;
        isInErrors = false;
      } else if (!runs.isEmpty()) {
        isInErrors |= line.contains("Error distribution");
        countResponses(runs.get(runs.size() - 1), isInErrors);
      }
    }
    runs.forEach(run -> run.addTo(table, "concurrency"));
    return table;
  }

  private void countResponses(Run run, boolean isInErrors) {
    Matcher status = HEY_STATUS.matcher(line);
    if (isInErrors) {
      double errors = find(HEY_ERROR, 0);
      run.requests += errors;
      run.failed += errors;
    } else if (status.find()) {
      double responses = CellParser.number(file, number, status.group(2));
      run.requests += responses;
      run.failed += status.group(1).compareTo("400") >= 0 ? responses : 0;
    }
  }

  private double concurrency(Table table, double rate, double average) {
    if (average < MIN_AVERAGE_SECONDS) {
      throw new InputFileException(
          file,
          number,
          "hey does not print its concurrency, and the average is too short to derive it; write the command line, as in `hey -c 8`, before each report");
    }
    table.note(
        "hey does not print its concurrency. It was derived by Little's law: Requests/sec x Average.");
    return Math.max(1, Math.rint(rate * average));
  }

  private boolean next() throws IOException {
    String read = reader.readLine();
    line = read == null ? "" : read;
    number++;
    while (line.endsWith("\\")) { // A shell command continues in the next line.
      line = line.substring(0, line.length() - 1) + Objects.toString(reader.readLine(), "");
      number++;
    }
    return read != null;
  }

  private double find(Pattern pattern, double otherwise) {
    Matcher matcher = pattern.matcher(line);
    return matcher.find() ? CellParser.number(file, number, matcher.group(1)) : otherwise;
  }
}
