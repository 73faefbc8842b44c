/** A real Kafka broker for tests. */
@NullMarked
package io.ashlar.testkit.kafka;

import org.jspecify.annotations.NullMarked;
