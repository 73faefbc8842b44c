/** The suite of the messaging module, on a real PostgreSQL, Kafka and Redis. */
@NullMarked
package io.ashlar.benchmarks.suites.messaging;

import org.jspecify.annotations.NullMarked;
