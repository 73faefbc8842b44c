package io.ashlar.benchmarks.harness.cli;

/** The program of an older version that has one case; run from a jar of its own. */
public final class ListedCase {
  private ListedCase() {}

  /** Appears in {@code --list}. */
  public static void main(String[] arguments) {
    System.out.println("fake - a suite that is played");
    System.out.println("  fake/first                     played <first> (headline)");
    System.out.println("  subjects: Ashlar");
  }
}
