package io.ashlar.examples.course.homework;

/**
 * A call of the learner's tree.
 *
 * @param key the key, or the lower bound of a scan
 * @param argument the number in the value of a put, or the upper bound of a scan
 */
record BTreeStep(Kind kind, int key, int argument) {
  enum Kind {
    PUT,
    SCAN,
    DELETE
  }

  static BTreeStep put(int key, int valueNumber) {
    return new BTreeStep(Kind.PUT, key, valueNumber);
  }

  static BTreeStep scan(int from, int to) {
    return new BTreeStep(Kind.SCAN, from, to);
  }

  static BTreeStep delete(int key) {
    return new BTreeStep(Kind.DELETE, key, 0);
  }

  String value() {
    return "v" + argument;
  }

  @Override
  public String toString() {
    return switch (kind) {
      case PUT -> "put(" + key + ", " + value() + ")";
      case SCAN -> "scan(" + key + ", " + argument + ")";
      case DELETE -> "delete(" + key + ")";
    };
  }
}
