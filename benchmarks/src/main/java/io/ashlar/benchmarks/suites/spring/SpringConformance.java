package io.ashlar.benchmarks.suites.spring;

import io.ashlar.benchmarks.harness.fork.Conformance;

/** Checks that the annotations take effect: a cache keeps values, and guards retry and reject. */
public final class SpringConformance implements Conformance {
  @Override
  public void check(String adapter) {
    try (SpringSubject subject = SpringSubject.named(adapter)) {
      SpringSubject.Lookup lookup = subject.start();
      if (lookup instanceof SpringSubject.Cached) {
        require(
            lookup.find(1).equals(lookup.find(1)) && lookup.calls() == 1,
            adapter + " does not cache");
        return;
      }
      fail(lookup, 1);
      require(lookup.calls() == 3, adapter + " does not make three attempts");
      fail(lookup, 50);
      int calls = lookup.calls();
      fail(lookup, 1);
      require(lookup.calls() == calls, adapter + " does not open its circuit");
    }
  }

  private static void fail(SpringSubject.Lookup lookup, int times) {
    for (int i = 0; i < times; i++) {
      try {
        throw new AssertionError("a failure became " + lookup.find(-1));
      } catch (RuntimeException expected) {
        // The method's exception, or a rejection.
      }
    }
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new AssertionError(otherwise);
    }
  }
}
