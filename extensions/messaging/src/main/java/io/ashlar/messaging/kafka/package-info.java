/** The bus on Apache Kafka. Needs kafka-clients 3.9 or 4. */
@NullMarked
package io.ashlar.messaging.kafka;

import org.jspecify.annotations.NullMarked;
