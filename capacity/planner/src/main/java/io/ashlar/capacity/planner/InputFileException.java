package io.ashlar.capacity.planner;

/**
 * Thrown when a model or a table of measurements is invalid. The message begins with {@code
 * file:line:column:}, which editors turn into a link, and contains the offending value.
 */
public final class InputFileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The file's name. */
  private final String file;

  /** The line in it. */
  private final int line;

  /** The column in that line. */
  private final int column;

  /**
   * Creates an exception about a whole line or a whole file.
   *
   * @param file name of the file
   * @param line the 1-based line number, or 0 if the problem has no line
   * @param problem what is wrong, with the value
   */
  public InputFileException(String file, int line, String problem) {
    this(file, line, 0, problem);
  }

  /**
   * Creates an exception about a position in a file.
   *
   * @param file name of the file
   * @param line the 1-based line number, or 0 if the problem has no line
   * @param column the 1-based column number, or 0 if the problem concerns the whole line
   * @param problem what is wrong, with the value
   */
  public InputFileException(String file, int line, int column, String problem) {
    super(file + (line > 0 ? ":" + line : "") + (column > 0 ? ":" + column : "") + ": " + problem);
    this.file = file;
    this.line = line;
    this.column = column;
  }

  /** {@return the name of the file} */
  public String file() {
    return file;
  }

  /** {@return the 1-based line number, or 0 if the problem has none} */
  public int line() {
    return line;
  }

  /** {@return the 1-based column number, or 0 if the problem concerns a whole line or file} */
  public int column() {
    return column;
  }
}
