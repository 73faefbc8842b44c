/** The way of a message from a PostgreSQL transaction through Kafka to its handler. */
@NullMarked
package io.ashlar.benchmarks.messaging;

import org.jspecify.annotations.NullMarked;
