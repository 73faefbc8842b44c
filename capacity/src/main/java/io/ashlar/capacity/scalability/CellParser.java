package io.ashlar.capacity.scalability;

import io.ashlar.capacity.InputFileException;
import io.ashlar.capacity.expression.Dimension;
import io.ashlar.capacity.expression.ExpressionException;
import io.ashlar.capacity.expression.Quantity;
import io.ashlar.capacity.expression.Unit;
import io.ashlar.capacity.expression.Units;
import io.ashlar.capacity.text.Numeral;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the numbers of a table's cells, with their units.
 *
 * <p>{@code 1,064} and {@code 1.064} are ambiguous, so the parser uses the decimal mark of the
 * other cells. If they have none, it assumes a decimal point, except in a semicolon-separated
 * table.
 */
final class CellParser {
  private static final Units UNITS = new Units(List.of(), 0);

  private final Table table;
  private final Set<Numeral.DecimalMark> marks = EnumSet.noneOf(Numeral.DecimalMark.class);

  /** Collects the decimal marks of the cells that have only one reading. */
  CellParser(Table table, List<Table.Row> rows, List<String> columns) {
    this.table = table;
    for (Table.Row row : rows) {
      for (String column : columns) {
        boolean hasPoint = read(row.cell(column), Numeral.DecimalMark.POINT) != null;
        if (hasPoint != (read(row.cell(column), Numeral.DecimalMark.COMMA) != null)) {
          marks.add(hasPoint ? Numeral.DecimalMark.POINT : Numeral.DecimalMark.COMMA);
        }
      }
    }
  }

  /** {@return a number that a tool wrote, which has a decimal point and no unit} */
  static double number(String file, int line, String text) {
    try {
      return Numeral.parse(text).doubleValue();
    } catch (NumberFormatException e) {
      throw new InputFileException(file, line, "'" + text + "' is not a number");
    }
  }

  /** {@return the number of a cell; a rate is converted to one per second} */
  double value(Table.Row row, String column, List<Table.Row> rows, boolean mayBeRate) {
    String cell = row.cell(column);
    Quantity point = read(cell, Numeral.DecimalMark.POINT);
    Quantity comma = read(cell, Numeral.DecimalMark.COMMA);
    Quantity value = point != null ? point : comma;
    if (value == null) {
      throw row.error("'" + cell + "' is not a number, in the column " + column);
    }
    if (comma != null
        && comma.value() != value.value()
        && mark(row, column, rows) == Numeral.DecimalMark.COMMA) {
      value = comma;
    }
    Dimension dimension = value.dimension();
    if (!dimension.isPlain() && !(mayBeRate && dimension.sameMeasures(Dimension.RATE))) {
      throw row.error(
          "'%s' is %s, but the column %s must hold %s"
              .formatted(
                  cell, dimension.describe(), column, mayBeRate ? "rates" : "plain numbers"));
    }
    return value.value();
  }

  private Numeral.DecimalMark mark(Table.Row row, String column, List<Table.Row> rows) {
    if (marks.size() == 1) {
      return marks.iterator().next();
    }
    String cell = row.cell(column);
    boolean hasComma = cell.contains(",");
    if (!marks.isEmpty()
        || ((table.hasSemicolons() || (table.hasTabs() && !hasComma))
            && rows.stream().anyMatch(other -> other.cell(column).matches("[^.,]*")))) {
      throw row.error(
          "'"
              + cell
              + "' could have a decimal mark or a thousands separator; export the table without thousands separators, and with one decimal");
    }
    boolean isDecimal = !hasComma || table.hasSemicolons();
    if (hasComma || table.hasSemicolons()) {
      table.note(
          "The %s in the column %s was taken for a %s."
              .formatted(
                  hasComma ? "comma" : "point",
                  column,
                  isDecimal ? "decimal mark" : "thousands separator"));
    }
    return hasComma && isDecimal ? Numeral.DecimalMark.COMMA : Numeral.DecimalMark.POINT;
  }

  private static @Nullable Quantity read(String cell, Numeral.DecimalMark mark) {
    Numeral numeral = Numeral.at(cell, 0, mark);
    if (numeral == null) {
      return null;
    }
    try {
      Unit unit = UNITS.after(cell.substring(numeral.end()));
      return new Quantity(numeral.value().doubleValue() * unit.factor(), unit.dimension());
    } catch (ExpressionException notAUnit) {
      return null;
    }
  }
}
