package io.ashlar.examples.simulators.trace;

/** Thrown if a trace file does not conform to its format. Names the file, the line and its text. */
public final class MalformedTraceException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final int SHOWN_CHARACTERS = 60;

  /** The trace as the user named it. */
  private final String file;

  /** Number of the line or record, from 1; 0 for the whole file. */
  private final long line;

  /** The complete text that was read. */
  private final String text;

  /**
   * Creates the exception.
   *
   * @param file the trace as the user named it
   * @param line number of the line, or of the record of a binary file, from 1; 0 for the whole file
   * @param text the text that was read; the message truncates it if it is long
   * @param expected a description of the expected input
   */
  MalformedTraceException(String file, long line, String text, String expected) {
    super(file + (line > 0 ? ":" + line : "") + ": \"" + cut(text) + "\", expected " + expected);
    this.file = file;
    this.line = line;
    this.text = text;
  }

  /**
   * Returns the name of the trace file.
   *
   * @return the file as the user named it
   */
  public String file() {
    return file;
  }

  /**
   * Returns the position of the error.
   *
   * @return number of the line, or of the record of a binary file, from 1; 0 for the whole file
   */
  public long line() {
    return line;
  }

  /**
   * Returns the text that was read.
   *
   * @return the complete text, which is not truncated
   */
  public String text() {
    return text;
  }

  private static String cut(String text) {
    return text.length() <= SHOWN_CHARACTERS ? text : text.substring(0, SHOWN_CHARACTERS) + "...";
  }
}
