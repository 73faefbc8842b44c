package io.ashlar.cache.policy;

import io.ashlar.cache.clock.ClockNode;
import io.ashlar.cache.clock.TinyLfuClocks;
import java.util.Arrays;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The default policy of a cache: {@link TinyLfuClocks}, whose class comment explains the algorithm.
 * This class adapts it to the interface of the other policies, for the simulator. The cache itself
 * keeps its entries in the same clocks directly, without mapping ids to entries, which is why its
 * hits take no lock.
 */
final class AdaptiveTinyLfu implements EvictionPolicy {

  /** The node of an entry in the clocks. */
  private static final class Node extends ClockNode<Node> {
    final int id;
    final int weight;
    boolean gone;

    Node(int id, int hash, int weight) {
      super(hash);
      this.id = id;
      this.weight = weight;
    }

    @Override
    protected boolean isGone() {
      return gone;
    }

    @Override
    protected int weight() {
      return weight;
    }
  }

  private final TinyLfuClocks<Node> clocks;
  private @Nullable Node[] places = new Node[16];

  /**
   * Creates a policy without entries.
   *
   * @param capacity the maximum total weight, at least 0
   */
  public AdaptiveTinyLfu(long capacity) {
    clocks = new TinyLfuClocks<>(capacity, 1);
  }

  @Override
  public String name() {
    return "AdaptiveTinyLFU";
  }

  @Override
  public void use(int id) {
    clocks.use(place(id));
  }

  @Override
  public void prepare(long fingerprint) {
    clocks.prepare(hash(fingerprint));
  }

  @Override
  public int evict() {
    Node victim = clocks.evict(1); // the weight of the new entry is not known yet
    if (victim == null) {
      throw new IllegalStateException("nothing to evict");
    }
    victim.gone = true;
    return victim.id;
  }

  @Override
  public void add(int id, long fingerprint, int weight) {
    if (id >= places.length) {
      places = Arrays.copyOf(places, Math.max(id + 1, places.length + (places.length >> 1)));
    }
    Node place = new Node(id, hash(fingerprint), weight);
    places[id] = place;
    clocks.add(place);
  }

  @Override
  public void remove(int id) {
    place(id).gone = true;
    clocks.removed();
  }

  @Override
  public void resize(long capacity) {
    clocks.resize(capacity);
  }

  @Override
  public void coldestFirst(IntConsumer visitor) {
    clocks.coldestFirst().get().forEach(place -> visitor.accept(place.id));
  }

  @Override
  public void clear() {
    for (Node place : places) {
      if (place != null) {
        place.gone = true;
      }
    }
    clocks.clear();
  }

  private Node place(int id) {
    Node place = places[id];
    if (place == null) {
      throw new IllegalStateException("id=" + id + ", not here");
    }
    return place;
  }

  private static int hash(long fingerprint) {
    return (int) (((fingerprint ^ (fingerprint >>> 32)) * 0x9E3779B97F4A7C15L) >>> 32);
  }
}
