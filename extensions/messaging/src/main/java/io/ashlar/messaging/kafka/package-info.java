/** The bus on Apache Kafka. Needs kafka-clients 4.1 or newer. */
@NullMarked
package io.ashlar.messaging.kafka;

import org.jspecify.annotations.NullMarked;
