package io.ashlar.capacity.scalability;

/** Laws of throughput, from the simplest to the most general. */
public enum ScalabilityLaw {
  /** Each unit of load adds the same throughput. */
  LINEAR("linear", 1),
  /** A part of the work is serial, so that throughput approaches a limit (Amdahl, 1967). */
  AMDAHL("Amdahl's law", 2),
  /**
   * In addition to the serial work, each pair of workers spends time staying consistent, so
   * throughput peaks and then declines (Gunther's Universal Scalability Law, 1993).
   */
  USL("Universal Scalability Law", 3);

  private final String title;
  private final int parameters;

  ScalabilityLaw(String title, int parameters) {
    this.title = title;
    this.parameters = parameters;
  }

  /** {@return the display name} */
  public String title() {
    return title;
  }

  int parameters() {
    return parameters;
  }
}
