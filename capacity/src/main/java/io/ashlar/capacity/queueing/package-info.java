/**
 * Queueing theory: how long requests wait, and how many servers keep the wait short.
 *
 * <p>{@link io.ashlar.capacity.queueing.Erlang} has the two loss formulas and their inverses; a
 * {@link io.ashlar.capacity.queueing.QueueModel} describes one queue in front of one or more
 * servers. Times are rounded to nanoseconds. The work is proportional to the number of servers and
 * to the capacity of a queue, so these, and the load in a search, are limited to 100 million.
 */
@NullMarked
package io.ashlar.capacity.queueing;

import org.jspecify.annotations.NullMarked;
