package io.ashlar.coordination.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RosterTest {
  private static final Endpoint A = Endpoint.of("a", "host", 1);
  private static final Endpoint B = Endpoint.of("b", "host", 2);
  private static final long LATER = Roster.GRACE.toNanos();

  private final Roster roster = new Roster();

  private static List<Directory.Instance> healthy(Endpoint... endpoints) {
    return Stream.of(endpoints).map(endpoint -> new Directory.Instance(endpoint, true)).toList();
  }

  @BeforeEach
  void beginWithTwo() {
    roster.update(healthy(A, B), true, 0);
  }

  @Test
  void expiredInstanceIsRemovedUnlessItIsTheLast() {
    assertThat(roster.update(healthy(B), false, LATER)).containsExactly(B);
    assertThat(roster.update(healthy(), false, 100 * LATER)).containsExactly(B);
    assertThat(roster.update(healthy(A), false, 100 * LATER)).containsExactly(A);
  }

  @Test
  void firstInstanceThatReturnsAfterARestartDoesNotGetAllTheLoad() {
    assertThat(roster.update(healthy(), true, LATER)).containsExactly(A, B);
    assertThat(roster.update(healthy(A), false, 2 * LATER - 1)).containsExactly(A, B);
    assertThat(roster.update(healthy(A), false, 2 * LATER)).containsExactly(A);
  }

  @Test
  void unhealthyInstanceIsRemovedEvenAfterAnOutage() {
    assertThat(roster.update(List.of(new Directory.Instance(A, false)), true, LATER))
        .containsExactly(B);
  }

  /** One instance is in maintenance when the other one loses its connection to the registry. */
  @Test
  void lastHealthyInstanceIsKeptAlthoughAnUnhealthyOneIsListed() {
    assertThat(roster.update(List.of(new Directory.Instance(A, false)), false, LATER))
        .containsExactly(B);
  }
}
