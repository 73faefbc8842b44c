/**
 * Tools for tests of storage engines, protocols and other code that must not lose data.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.testkit {
  requires java.sql;
  requires jdk.management;
  requires static com.google.errorprone.annotations;
  requires static org.jspecify;
  requires static org.junit.jupiter.api;
  requires static org.tukaani.xz;

  exports io.ashlar.testkit;
  exports io.ashlar.testkit.files;
  exports io.ashlar.testkit.history;
  exports io.ashlar.testkit.kafka;
  exports io.ashlar.testkit.postgres;
  exports io.ashlar.testkit.process;
  exports io.ashlar.testkit.random;
  exports io.ashlar.testkit.recovery;
  exports io.ashlar.testkit.redis;
  exports io.ashlar.testkit.simulation;
  exports io.ashlar.testkit.steady;
}
