/**
 * Capacity planning: estimates that can be checked, queues, scalability laws and cost.
 *
 * <p>Start with {@link io.ashlar.capacity.model.CapacityModel}. The optional dependencies are
 * fastexcel, for writing workbooks, and picocli, for the command line.
 */
module io.ashlar.capacity {
  requires com.fasterxml.jackson.core;
  requires de.siegmar.fastcsv;
  requires org.snakeyaml.engine;
  requires static info.picocli;
  requires static org.dhatim.fastexcel;
  requires static org.jspecify;

  exports io.ashlar.capacity;
  exports io.ashlar.capacity.model;
  exports io.ashlar.capacity.queueing;
  exports io.ashlar.capacity.reliability;
  exports io.ashlar.capacity.scalability;

  opens io.ashlar.capacity.cli to
      info.picocli;
}
