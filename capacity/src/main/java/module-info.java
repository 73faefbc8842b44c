/**
 * Calculators for capacity planning: traffic, storage, servers, queues, availability and
 * scalability.
 *
 * <p>Start with {@link io.ashlar.capacity.Traffic} and {@link io.ashlar.capacity.Fleet}.
 */
@SuppressWarnings("module") // The planner is compiled after this module.
module io.ashlar.capacity {
  requires static org.jspecify;

  exports io.ashlar.capacity;
  exports io.ashlar.capacity.queueing;
  exports io.ashlar.capacity.reliability;
  exports io.ashlar.capacity.scalability;
  exports io.ashlar.capacity.internal to
      io.ashlar.capacity.planner;
}
