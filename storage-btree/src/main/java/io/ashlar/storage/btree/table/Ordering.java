package io.ashlar.storage.btree.table;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** One column of an {@code ORDER BY}. */
record Ordering(Column column, boolean descending) {
  /** Returns bytes whose unsigned order is the order of the rows. */
  static byte[] sortKey(List<Ordering> order, @Nullable Object[] row) {
    Encoder out = new Encoder();
    for (Ordering each : order) {
      for (byte part : each.column.key(row[each.column.position()])) {
        out.putByte(each.descending ? ~part : part);
      }
    }
    return out.toArray();
  }
}
