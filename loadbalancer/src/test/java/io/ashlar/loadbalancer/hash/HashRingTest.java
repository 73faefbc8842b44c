package io.ashlar.loadbalancer.hash;

import static io.ashlar.loadbalancer.hash.Keys.hashes;
import static io.ashlar.loadbalancer.hash.Keys.member;
import static io.ashlar.loadbalancer.hash.Keys.members;
import static io.ashlar.loadbalancer.hash.Keys.movedNeedlessly;
import static io.ashlar.loadbalancer.hash.Keys.without;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HashRingTest {

  @Test
  void sendsAKeyToTheSameMemberEveryTime() {
    HashRing<String> ring =
        HashRing.of(
            List.of(member("red", 1), member("green", 1), member("blue", 1)),
            HashRing.DEFAULT_POINTS);

    String owner = ring.owner(Murmur3.hash64("user:42"));

    assertThat(owner).isEqualTo(ring.owner(Murmur3.hash64("user:42")));
    assertThat(ring.successors(Murmur3.hash64("user:42")))
        .startsWith(owner)
        .containsExactlyInAnyOrder("red", "green", "blue");
  }

  /**
   * Compares the ring with its definition: members own a key in the order of their distances,
   * divided by their weights. Fails if points or hashes are compared as signed numbers, if the
   * search does not wrap around, or if it ends too early.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  @Tag("long")
  void agreesWithItsDefinition(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<KeyOwner<String>> members = new ArrayList<>();
    int count = 1 + random.nextInt(20);
    for (int i = 0; i < count; i++) {
      members.add(member("m" + i, seed % 2 == 0 ? 1 : random.nextInt(1, 50) / 10.0));
    }
    int points = random.nextInt(1, 40);

    HashRing<String> ring = HashRing.of(members, points);

    TreeMap<Long, String> tree = new TreeMap<>(Long::compareUnsigned);
    members.forEach(member -> tree.putAll(points(member, points)));
    for (long hash : probes(tree, random)) {
      List<String> expected =
          members.stream()
              .sorted(Comparator.comparing(member -> distance(member, points, hash)))
              .map(KeyOwner::id)
              .toList();
      assertThat(ring.successors(hash)).as("seed %d", seed).containsExactlyElementsOf(expected);
      assertThat(ring.owner(hash)).isEqualTo(expected.get(0));
    }
  }

  private static BigDecimal distance(KeyOwner<String> member, int points, long hash) {
    TreeMap<Long, String> own = points(member, points);
    Long next = own.ceilingKey(hash);
    long distance = (next == null ? own.firstKey() : next) - hash;
    return new BigDecimal(Long.toUnsignedString(distance))
        .divide(BigDecimal.valueOf(member.weight()), MathContext.DECIMAL128);
  }

  private static TreeMap<Long, String> points(KeyOwner<String> member, int points) {
    TreeMap<Long, String> tree = new TreeMap<>(Long::compareUnsigned);
    for (int i = 0; i < points; i++) {
      ByteBuffer key = ByteBuffer.allocate(member.id().length() + 5);
      key.put(member.id().getBytes(UTF_8)).put((byte) 0);
      key.order(ByteOrder.LITTLE_ENDIAN).putInt(i);
      tree.put(Murmur3.hash64(key.array()), member.id());
    }
    return tree;
  }

  /** Random hashes, both ends, and the points with their neighbours. */
  private static List<Long> probes(TreeMap<Long, String> tree, SplittableRandom random) {
    List<Long> probes = new ArrayList<>(random.longs(200).boxed().toList());
    probes.addAll(List.of(0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE));
    tree.keySet().stream()
        .limit(100)
        .forEach(point -> {
          probes.addAll(List.of(point - 1, point, point + 1));
        });
    return probes;
  }

  @Test
  void movesOnlyTheKeysOfAnEndpointThatLeaves() {
    List<KeyOwner<String>> members = members(100);
    long[] keys = hashes(1_000_000, 1);
    HashRing<String> before = HashRing.of(members, 150);

    HashRing<String> after = HashRing.of(without(members, "n42"), 150);

    assertThat(movedNeedlessly(before, after, "n42", keys)).isZero();
  }

  /**
   * Half of the members have twice the weight. Fails if the number of points depends on all
   * weights: then half of the keys move.
   */
  @Test
  void movesOnlyTheKeysOfALeavingMemberWithWeights() {
    List<KeyOwner<String>> members = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      members.add(member("n" + i, i < 50 ? 1 : 2));
    }
    long[] keys = hashes(200_000, 1);
    HashRing<String> before = HashRing.of(members, 150);

    HashRing<String> after = HashRing.of(without(members, "n99"), 150);

    assertThat(movedNeedlessly(before, after, "n99", keys)).isZero();
  }

  @Test
  void skipsAnUnavailableMemberAsIfItHadLeft() {
    List<KeyOwner<String>> members = members(20);
    HashRing<String> all = HashRing.of(members, 40);
    HashRing<String> others = HashRing.of(without(members, "n7"), 40);

    for (long hash : hashes(10_000, 2)) {
      int index = all.ownerIndex(hash, candidate -> candidate != 7);
      assertThat(members.get(index).value()).isEqualTo(others.owner(hash));
    }
    assertThat(all.ownerIndex(1, candidate -> false)).isEqualTo(-1);
  }

  @Test
  void placementDoesNotDependOnMemberOrder() {
    List<KeyOwner<String>> members = members(30);
    List<KeyOwner<String>> shuffled = new ArrayList<>(members);
    Collections.shuffle(shuffled, new Random(3));

    HashRing<String> one = HashRing.of(members, 20);
    HashRing<String> other = HashRing.of(shuffled, 20);

    for (long hash : hashes(10_000, 3)) {
      assertThat(one.owner(hash)).isEqualTo(other.owner(hash));
    }
  }

  @Test
  void similarIdsGetDistinctPoints() {
    List<KeyOwner<String>> alike = List.of(member("name1", 1), member("name12", 1));

    HashRing<String> ring = HashRing.of(alike, 1_000);

    Set<Long> points = new HashSet<>();
    for (int rank = 0; rank < ring.size(); rank++) {
      points.add(ring.point(rank));
    }
    assertThat(points).hasSize(2_000);
  }

  /** Shares differ from their expectation by about 8%, as those of equal members do. */
  @ParameterizedTest
  @ValueSource(doubles = {1, 2, 5, 100, 10_000})
  void givesSharesByWeight(double largest) {
    List<KeyOwner<String>> members = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      members.add(member("n" + i, i % 2 == 0 ? 1 : largest));
    }

    HashRing<String> ring = HashRing.of(members, 150);
    double[] shares = new double[members.size()];
    for (long i = 0; i < 1 << 20; i++) {
      shares[ring.ownerIndex(i << 44)] += 1.0 / (1 << 20);
    }
    double fair = largest / (50.0 + 50.0 * largest);

    DoubleSummaryStatistics heavy =
        IntStream.range(0, 50).mapToDouble(i -> shares[2 * i + 1] / fair).summaryStatistics();
    assertThat(heavy.getAverage()).isCloseTo(1, within(0.05));
    assertThat(heavy.getMin()).isGreaterThan(0.7);
    assertThat(heavy.getMax()).isLessThan(1.3);
    double light = IntStream.range(0, 50).mapToDouble(i -> shares[2 * i]).sum();
    assertThat(light).isCloseTo(1 / (1 + largest), within(0.02));
  }

  @Test
  void memberWithZeroWeightOwnsNoKeys() {
    List<KeyOwner<String>> members = List.of(member("a", 1), member("b", 0), member("c", 2));

    for (Placement<String> placement :
        List.of(
            HashRing.of(members, 10),
            Ketama.ring(members),
            MaglevTable.of(members, 101),
            Rendezvous.of(members))) {
      for (long hash : hashes(1_000, 5)) {
        assertThat(placement.ownerIndex(hash)).isNotEqualTo(1);
        assertThat(placement.ownerIndex(hash, index -> index == 1)).isEqualTo(-1);
      }
    }
    assertThat(HashRing.of(members, 10).successors(1)).containsExactlyInAnyOrder("a", "c");
  }

  @Test
  void successorsListsEachMemberOnce() {
    Iterator<String> walk = HashRing.of(members(3), 5).successors(9).iterator();
    walk.next();
    walk.next();
    walk.next();

    assertThat(walk.hasNext()).isFalse();
    assertThatThrownBy(walk::next).isInstanceOf(NoSuchElementException.class);
  }

  @Test
  void rejectsInvalidArguments() {
    assertThatThrownBy(() -> HashRing.of(List.of(), 1)).hasMessageContaining("at least one");
    assertThatThrownBy(() -> HashRing.of(List.of(member("a", 0)), 1))
        .hasMessageContaining("at least one must have a weight above 0");
    assertThatThrownBy(() -> HashRing.of(members(1), 0)).hasMessageContaining("pointsPerMember=0");
    assertThatThrownBy(() -> HashRing.of(List.of(member("a", 1), member("a", 2)), 1))
        .hasMessageContaining("id=a is a duplicate");
    assertThatThrownBy(() -> HashRing.of(members(10), 10_000_000))
        .hasMessageContaining("points=100000000, must be <= 16777216");
    assertThatThrownBy(() -> member("a", -1)).hasMessageContaining("weight=-1.0 of a");
    assertThatThrownBy(() -> member("a", Double.NaN)).hasMessageContaining("weight=NaN of a");
  }
}
