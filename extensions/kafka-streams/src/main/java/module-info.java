/**
 * State stores for Kafka Streams on Ashlar's LSM store, all within one memory budget.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.kafka.streams {
  requires io.ashlar.storage.lsm;
  requires kafka.clients;
  requires org.slf4j;
  requires transitive kafka.streams;
  requires static com.google.errorprone.annotations;
  requires static org.jspecify;

  exports io.ashlar.kafka.streams;
}
