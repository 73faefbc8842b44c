package io.ashlar.benchmarks.suites.site;

import io.ashlar.benchmarks.harness.fork.Conformance;
import java.util.stream.Stream;

/**
 * Accepts the known proxies. {@link SiteLoad} checks the status of every response and the
 * negotiated protocol.
 */
public final class SiteConformance implements Conformance {
  /** Called by name. */
  public SiteConformance() {}

  @Override
  public void check(String program) {
    if (Stream.of(SiteProxy.values()).noneMatch(proxy -> proxy.name().equals(program))) {
      throw new AssertionError("there is no configuration for " + program);
    }
  }
}
