package io.ashlar.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionStateTrackerTest {
  private final List<String> heard = new ArrayList<>();
  private final ConnectionStateTracker states = new ConnectionStateTracker();

  /** Never opened: here a link is no more than a name. */
  private final TrackingConnection one =
      new TrackingConnection(null, new RedisURI(), null, 1, states);

  private final TrackingConnection two =
      new TrackingConnection(null, new RedisURI(), null, 1, states);

  private final class Ears implements RemoteListener {
    @Override
    public void invalidated(byte[] key) {
      heard.add("invalidated");
    }

    @Override
    public void invalidatedAll() {
      heard.add("invalidated all");
    }

    @Override
    public void lost() {
      heard.add("lost");
    }

    @Override
    public void restored() {
      heard.add("restored");
    }
  }

  @Test
  void isRestoredWhenTheLastLinkIsUp() {
    states.listen("store", new byte[0], new Ears());

    states.down(one);
    states.down(two);
    states.up(one);
    states.up(two);

    assertThat(heard).containsExactly("lost", "lost", "invalidated all", "restored");
  }

  @Test
  void doesNotWaitForAServerThatHasNoKeysAnyMore() {
    states.down(one);
    states.listen("store", new byte[0], new Ears());

    states.forget(one);
    states.forget(two);

    assertThat(heard).containsExactly("lost", "restored");
  }

  @Test
  void forwardsInvalidatedKeys() {
    states.listen("store", new byte[0], new Ears());

    states.invalidated(List.of(new byte[1], new byte[2]));
    states.invalidated(null);

    assertThat(heard).containsExactly("invalidated", "invalidated", "invalidated all");
  }

  /** A store is closed before its cache. Fails if the cache keeps serving untracked copies. */
  @Test
  void closedStoreReportsThatChangesGoUnnoticed() {
    states.listen("store", new byte[0], new Ears());

    states.stopListening("store");
    states.stopListening("store");
    states.up(one);

    assertThat(heard).containsExactly("lost");
  }
}
