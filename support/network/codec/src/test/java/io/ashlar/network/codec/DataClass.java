package io.ashlar.network.codec;

import java.util.List;

/** What Kotlin makes of a data class. It is not nested, so that it can become a hidden class. */
final class DataClass {
  private final String name;
  private final int count;
  private final double ratio;
  private final Long id;
  private final List<String> tags;

  DataClass(String name, int count, double ratio, Long id, List<String> tags) {
    this.name = name;
    this.count = count;
    this.ratio = ratio;
    this.id = id;
    this.tags = tags;
  }

  @Override
  public String toString() {
    return List.of(name, count, ratio, id, tags).toString();
  }
}
