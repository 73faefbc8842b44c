package io.ashlar.examples.course.homework.quorum;

import io.ashlar.examples.course.clock.VectorClock;

/**
 * One written value. It never changes, wherever it is copied to.
 *
 * @param timestamp the coordinator's {@link Host#nowMillis} when the put begins
 * @param clock the writes that its client had seen, and this one. Until phase 3, it can be empty
 */
public record Version(String value, long timestamp, VectorClock clock) {}
