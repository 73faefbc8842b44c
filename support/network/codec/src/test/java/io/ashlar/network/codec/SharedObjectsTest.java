package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.bytes.CollectionKinds;
import io.ashlar.network.bytes.SharedObjects;
import io.ashlar.testkit.random.Seeds;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

@SuppressWarnings({"JavaUtilDate", "ArrayRecordComponent"}) // These are the mutable types.
class SharedObjectsTest {
  static final class Node {
    String padding;
    List<Node> children;
    Map<String, Node> index;
    Set<String> tags;
    long[] numbers;
    byte[] bytes;
    Date date;

    List<Object> mutableParts() {
      return List.of(children, index, tags, numbers, bytes, date);
    }
  }

  record Graph(List<Node> dropped, List<Node> roots) {}

  @Removed("dropped")
  record LaterGraph(@Default int added, List<Node> roots) {}

  record Lists(List<Integer> first, Collection<Integer> second) {}

  record WiderLists(List<Integer> first, List<Long> second) {}

  record Account(List<Long> history, byte[] key) {
    Account {
      history = new ArrayList<>(history);
      key = key.clone();
    }
  }

  record Accounts(Map<Integer, Account> byId, Map<String, Account> byName) {}

  /** Long paddings move the bytes behind a length prefix, and with them the noted places. */
  @Seeds(20)
  void restoredGraphSharesExactlyTheSameObjects(long seed) {
    Random random = new Random(seed);
    List<Node> nodes = new ArrayList<>();
    while (nodes.size() < 10) {
      nodes.add(randomNode(random, nodes));
    }
    Graph graph = new Graph(new ArrayList<>(nodes.subList(0, 3)), nodes);

    assertThat(identities(restore(graph, Graph.class).roots)).isEqualTo(identities(nodes));
    assertThat(identities(restore(graph, LaterGraph.class).roots)).isEqualTo(identities(nodes));
  }

  private static Node randomNode(Random random, List<Node> earlier) {
    Supplier<Node> any = () -> earlier.get(random.nextInt(earlier.size()));
    Supplier<Boolean> shares = () -> !earlier.isEmpty() && random.nextInt(3) == 0;
    Node node = new Node();
    node.padding = "x".repeat(random.nextBoolean() ? 0 : random.nextInt(300));
    node.children =
        shares.get()
            ? any.get().children
            : new ArrayList<>(shares.get() ? List.of(any.get()) : List.of());
    node.index =
        shares.get()
            ? any.get().index
            : new TreeMap<>(shares.get() ? Map.of("a", any.get()) : Map.of());
    node.tags = shares.get() ? any.get().tags : new TreeSet<>();
    node.numbers = shares.get() ? any.get().numbers : new long[1];
    node.bytes = shares.get() ? any.get().bytes : new byte[1];
    node.date = shares.get() ? any.get().date : new Date(0);
    return node;
  }

  /**
   * Numbers the objects in the order of their first visit, and returns the number of each visit.
   */
  private static List<Integer> identities(List<Node> roots) {
    List<Object> visits = new ArrayList<>();
    roots.forEach(root -> visit(root, visits));
    IdentityHashMap<Object, Integer> numbers = new IdentityHashMap<>();
    visits.forEach(each -> numbers.putIfAbsent(each, numbers.size()));
    return visits.stream().map(numbers::get).toList();
  }

  private static void visit(Node node, List<Object> visits) {
    visits.add(node);
    visits.addAll(node.mutableParts());
    node.children.forEach(child -> visit(child, visits));
    node.index.values().forEach(child -> visit(child, visits));
  }

  @Test
  void recordThatCopiesItsComponentsStaysShared() {
    Account account = new Account(List.of(), new byte[1]);

    Accounts restored =
        restore(new Accounts(Map.of(1, account), Map.of("ann", account)), Accounts.class);

    assertThat(restored.byName.get("ann")).isSameAs(restored.byId.get(1));
  }

  @Test
  void listStaysSharedUnderTwoDeclaredTypes() {
    List<Integer> list = new ArrayList<>();

    Lists restored = restore(new Lists(list, list), Lists.class);

    assertThat(restored.second).isSameAs(restored.first);
  }

  @Test
  void ownersOfAnImmutableConstantGetSeparateCollections() {
    for (List<Integer> constant : List.<List<Integer>>of(List.of(), Collections.emptyList())) {
      Lists restored = restore(new Lists(constant, constant), Lists.class);

      assertThat(restored.second).isNotSameAs(restored.first);
    }
  }

  @Test
  void referencesStayApartIfALaterVersionGivesThemDifferentTypes() {
    List<Integer> list = new ArrayList<>(List.of(1));

    assertThat(restore(new Lists(list, list), WiderLists.class))
        .isEqualTo(new WiderLists(List.of(1), List.of(1L)));
  }

  @Test
  void notesOfANewerVersionAreRejected() {
    assertThatThrownBy(() -> SharedObjects.decode(new byte[] {2}))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("version 2");
  }

  private static <T> T restore(Object value, Class<T> type) {
    Format<Object> writer = CompactCodec.ofDefaults().format((Type) value.getClass());
    SharedObjects shared = new SharedObjects();
    CollectionKinds kinds = new CollectionKinds();
    ByteOutput out = new ByteOutput(16).keepSharedObjects(shared).keepCollectionKinds(kinds);
    writer.write(value, out);
    assertThat(out.toByteArray()).isEqualTo(writer.encode(value));

    ByteInput in = new ByteInput(out.array(), 0, out.size()).keepCollectionKinds(kinds);
    return CompactCodec.ofDefaults()
        .format(type)
        .decoderOf(writer.description())
        .read(in.keepSharedObjects(SharedObjects.decode(shared.encode())));
  }
}
