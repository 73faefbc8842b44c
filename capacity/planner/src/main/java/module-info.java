/**
 * Capacity models: estimates as text files with units, ranges and growth, and their reports.
 *
 * <p>Start with {@link io.ashlar.capacity.planner.CapacityModel}. The optional dependencies are
 * fastexcel, for writing workbooks, and picocli and FastCSV, for the command line.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.capacity.planner {
  requires transitive io.ashlar.capacity;
  requires tools.jackson.core;
  requires org.snakeyaml.engine;
  requires static de.siegmar.fastcsv;
  requires static info.picocli;
  requires static org.dhatim.fastexcel;
  requires static org.jspecify;

  exports io.ashlar.capacity.planner;

  opens io.ashlar.capacity.planner.cli to
      info.picocli;
}
