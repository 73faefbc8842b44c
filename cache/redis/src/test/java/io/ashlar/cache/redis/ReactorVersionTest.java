package io.ashlar.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.module.ModuleDescriptor.Version;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class ReactorVersionTest {
  /**
   * Lettuce 7.7 depends on Reactor 3.6.6, for which the scanners of our users would report
   * CVE-2026-47857.
   */
  @Test
  void lettuceBringsAReactorWithoutKnownAdvisories() {
    Version reactor = Version.parse(Mono.class.getPackage().getImplementationVersion());

    assertThat(reactor).isGreaterThanOrEqualTo(Version.parse("3.8.7"));
  }
}
