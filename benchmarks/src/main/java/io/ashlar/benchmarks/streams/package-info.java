/** Kafka Streams on Ashlar's state stores and on RocksDB. */
@NullMarked
package io.ashlar.benchmarks.streams;

import org.jspecify.annotations.NullMarked;
