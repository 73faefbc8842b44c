package io.ashlar.capacity.scalability;

/** Laws of throughput, from the simplest to the most general. */
public enum ScalabilityLaw {
  /** Each unit of load adds the same throughput. */
  LINEAR("linear", 1),
  /** A part of the work is serial, so that throughput approaches a limit (Amdahl, 1967). */
  AMDAHL("Amdahl's law", 2),
  /**
   * Beyond that, each pair of workers costs time to keep consistent, so that throughput has a peak
   * and falls behind it (Gunther's Universal Scalability Law, 1993).
   */
  USL("Universal Scalability Law", 3);

  private final String title;
  private final int parameters;

  ScalabilityLaw(String title, int parameters) {
    this.title = title;
    this.parameters = parameters;
  }

  /** {@return the name for readers} */
  public String title() {
    return title;
  }

  int parameters() {
    return parameters;
  }
}
