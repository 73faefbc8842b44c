package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;
import java.util.Arrays;

/** Checks that the last put can be read, which even a plain log must allow. */
public final class PutConformance implements Conformance {
  private static final int PUTS = 20;

  /** Creates a check. The child calls it by name. */
  public PutConformance() {}

  @Override
  public void check(String adapter) {
    byte[] target = new byte[Entries.VALUE_BYTES];
    try (TemporaryFolder folder = TemporaryFolder.create();
        StoreSubject store = StoreSubject.named(adapter)) {
      store.open(folder.path(), new Settings(true, false));
      for (int i = 0; i < PUTS; i++) {
        store.put(Entries.key(i), Entries.value(i));
        int length = store.get(Entries.key(i), target);
        if (length != target.length || !Arrays.equals(Entries.value(i), target)) {
          throw new AssertionError(adapter + ": the value of " + i + " is not what was put");
        }
      }
    }
  }
}
