package io.ashlar.benchmarks.suites.site;

import io.ashlar.benchmarks.harness.fork.Conformance;
import java.util.Objects;

/**
 * Accepts the known proxies. {@link SiteLoad} checks the status of every response and the
 * negotiated protocol.
 */
public final class SiteConformance implements Conformance {
  /** Called by name. */
  public SiteConformance() {}

  @Override
  public void check(String program) {
    Objects.requireNonNull(SiteProxy.valueOf(program));
  }
}
