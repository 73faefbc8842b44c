/** State stores for Kafka Streams. Begin with {@link io.ashlar.kafka.streams.LsmStoreSuppliers}. */
@NullMarked
package io.ashlar.kafka.streams;

import org.jspecify.annotations.NullMarked;
