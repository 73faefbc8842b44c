package io.ashlar.loadbalancer.hash;

import static io.ashlar.loadbalancer.hash.Keys.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.spy.memcached.DefaultHashAlgorithm;
import net.spy.memcached.KetamaNodeLocator;
import net.spy.memcached.MemcachedNode;
import net.spy.memcached.util.DefaultKetamaNodeLocatorConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class KetamaTest {
  static {
    // It asserts that it has 160 points a server, which with weights it has not.
    KetamaNodeLocator.class
        .getClassLoader()
        .setClassAssertionStatus(KetamaNodeLocator.class.getName(), false);
  }

  @Test
  void findsTheServersThatSpymemcachedFinds() {
    int[] weights = new int[50];
    Arrays.fill(weights, 1);

    assertEqual(weights, 100_000);
  }

  /** Fails if the number of points is computed in double precision. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void matchesSpymemcachedWithWeights(long seed) {
    assertEqual(new Random(seed).ints(30, 2, 10).toArray(), 5_000);
  }

  private static void assertEqual(int[] weights, int keys) {
    List<MemcachedNode> nodes = new ArrayList<>();
    Map<InetSocketAddress, Integer> weightOf = new HashMap<>();
    List<KeyOwner<String>> members = new ArrayList<>();
    for (int i = 0; i < weights.length; i++) {
      InetSocketAddress address = new InetSocketAddress("10.0.0." + i, 11211);
      nodes.add(node(address));
      weightOf.put(address, weights[i]);
      members.add(member("10.0.0." + i + ":11211", weights[i]));
    }
    boolean alike = Arrays.stream(weights).distinct().count() == 1;
    KetamaNodeLocator theirs =
        new KetamaNodeLocator(
            nodes,
            DefaultHashAlgorithm.KETAMA_HASH,
            alike ? Map.of() : weightOf,
            new DefaultKetamaNodeLocatorConfiguration());

    HashRing<String> ours = Ketama.ring(members);

    for (int i = 0; i < keys; i++) {
      String key = "key-" + i * 7919L;
      assertThat(ours.owner(Ketama.hash(key)))
          .as(key)
          .isEqualTo(theirs.getPrimary(key).getSocketAddress().toString().substring(1));
    }
  }

  /** A node of which the locator wants the address only. */
  private static MemcachedNode node(InetSocketAddress address) {
    return (MemcachedNode)
        Proxy.newProxyInstance(
            KetamaTest.class.getClassLoader(),
            new Class<?>[] {MemcachedNode.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "getSocketAddress" -> address;
                  case "hashCode" -> address.hashCode();
                  case "equals" -> proxy == arguments[0];
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  @Test
  void rejectsAWeightThatWouldGetNoPoints() {
    assertThatThrownBy(() -> Ketama.ring(List.of(member("a", 1), member("b", 1_000))))
        .hasMessageContaining("weight=1.0 of a is too small");
  }
}
