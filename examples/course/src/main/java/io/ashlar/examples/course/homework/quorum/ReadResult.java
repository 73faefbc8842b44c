package io.ashlar.examples.course.homework.quorum;

import io.ashlar.examples.course.clock.VectorClock;
import java.util.List;

/**
 * The result of a get.
 *
 * @param values the current values, in any order. An absent key has none, and only concurrent
 *     writes leave several, which are called siblings
 * @param context stands for all of these values, so that a put with it replaces them. Until phase
 *     3, it can be empty
 */
public record ReadResult(List<String> values, VectorClock context) {
  public ReadResult {
    values = List.copyOf(values);
  }
}
