package io.ashlar.loadbalancer.proxy.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.proxy.message.HeadParser;
import io.ashlar.loadbalancer.proxy.message.MalformedMessageException;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** One server gets all requests of a cluster, one in each second. */
class ServerComparisonTest {
  private final ServerComparison comparison = new ServerComparison();
  private long now;

  private static RequestHead post(String path) throws MalformedMessageException {
    return HeadParser.request(("POST " + path + " HTTP/1.1\r\nHost: a\r\n\r\n").getBytes(US_ASCII));
  }

  private boolean failureCounts(String path) throws MalformedMessageException {
    now += TimeUnit.SECONDS.toNanos(1);
    return comparison.recordFailure("a", post(path), "one key", now);
  }

  @Test
  void outageOnSeveralPathsCountsAfterTenSeconds() throws MalformedMessageException {
    for (int second = 0; second < 20; second++) {
      assertThat(failureCounts("/orders/" + second)).isEqualTo(second >= 10);
    }
  }

  @Test
  void pageThatHasNeverWorkedIsNotAnOutage() throws MalformedMessageException {
    comparison.recordSuccess("a", post("/"), now);

    for (int second = 0; second < 60; second++) {
      assertThat(failureCounts("/broken")).isFalse();
    }
  }

  @Test
  void occasionalSuccessOfAnotherClientProtectsTheServer() throws MalformedMessageException {
    for (int second = 0; second < 60; second++) {
      if (second % 9 == 0) {
        comparison.recordSuccess("a", post("/orders"), now);
      }
      assertThat(failureCounts("/orders")).isFalse();
    }
  }
}
