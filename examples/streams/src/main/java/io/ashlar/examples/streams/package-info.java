/** Kafka Streams on Ashlar's state stores, with an instance that is killed and returns. */
@NullMarked
package io.ashlar.examples.streams;

import org.jspecify.annotations.NullMarked;
