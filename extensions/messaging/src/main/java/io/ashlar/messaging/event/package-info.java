/** Event sourcing on PostgreSQL: an event store, aggregates and projections. */
@NullMarked
package io.ashlar.messaging.event;

import org.jspecify.annotations.NullMarked;
