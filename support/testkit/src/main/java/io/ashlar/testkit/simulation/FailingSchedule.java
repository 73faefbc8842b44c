package io.ashlar.testkit.simulation;

import java.util.List;
import java.util.Locale;

/**
 * The smallest set of faults found under which a scenario fails.
 *
 * @param seed the seed
 * @param faults the faults that are left, in the order they happened
 * @param sampled how many faults the first failing run had
 * @param runs how many runs the reduction took
 * @param minimal true if removing any single fault makes the failure disappear, false if the
 *     reduction reached its run limit or time limit first
 * @param traceHash the hash of the reduced run
 * @param notes the notes, faults, and starts and crashes of nodes before the violation, as text
 * @param lastEvents the messages before the violation, as text; if its time is not known, the last
 *     ones of the run
 */
public record FailingSchedule(
    long seed,
    List<Fault> faults,
    int sampled,
    int runs,
    boolean minimal,
    long traceHash,
    List<String> notes,
    List<String> lastEvents) {
  /** A page has about sixty lines; this leaves room for the failure itself. */
  private static final int MAX_LINES = 50;

  private static final int HEADING_LINES = 4;
  private static final int MAX_NOTES = 14;
  private static final int MIN_EVENTS = 12;
  private static final int MAX_LINE_LENGTH = 110;

  /** Copies the lists. */
  public FailingSchedule {
    faults = List.copyOf(faults);
    notes = List.copyOf(notes);
    lastEvents = List.copyOf(lastEvents);
  }

  /** Returns the schedule as text of at most fifty lines: the faults, the notes, the messages. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            Locale.ROOT,
            "seed 0x%016x, trace %016x: %d of %d faults suffice%s (%d runs)",
            seed,
            traceHash,
            faults.size(),
            sampled,
            minimal ? ", none can be left out" : "",
            runs));
    int noteCount = Math.min(MAX_NOTES, notes.size());
    int faultCount = Math.min(faults.size(), MAX_LINES - noteCount - MIN_EVENTS - HEADING_LINES);
    for (int i = 0; i < faultCount; i++) {
      line(text, faults.get(i).toString());
    }
    if (faults.size() > faultCount) {
      line(text, "... and " + (faults.size() - faultCount) + " more");
    }
    text.append("\nfaults, nodes and notes before the failure:");
    last(notes, noteCount).forEach(note -> line(text, note));
    text.append("\nlast messages before the failure:");
    last(lastEvents, MAX_LINES - faultCount - noteCount - HEADING_LINES)
        .forEach(event -> line(text, event));
    return text.toString();
  }

  private static List<String> last(List<String> lines, int limit) {
    return lines.subList(Math.max(0, lines.size() - limit), lines.size());
  }

  private static void line(StringBuilder text, String line) {
    String flat = line.replace('\n', ' ');
    text.append("\n  ")
        .append(
            flat.length() > MAX_LINE_LENGTH
                ? flat.substring(0, MAX_LINE_LENGTH - 3) + "..."
                : flat);
  }
}
