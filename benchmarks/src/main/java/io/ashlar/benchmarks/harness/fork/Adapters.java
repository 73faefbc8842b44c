package io.ashlar.benchmarks.harness.fork;

/** Creates instances of classes by name. */
public final class Adapters {

  private Adapters() {}

  /**
   * Returns a new instance of the class.
   *
   * @throws IllegalArgumentException if there is no such class, it has another type, or it has no
   *     public constructor without parameters
   */
  public static <T> T create(String className, Class<T> type) {
    try {
      return Class.forName(className).asSubclass(type).getConstructor().newInstance();
    } catch (ReflectiveOperationException | ClassCastException e) {
      throw new IllegalArgumentException(
          "class=" + className + ", must be a " + type.getName() + " with a public constructor", e);
    }
  }
}
