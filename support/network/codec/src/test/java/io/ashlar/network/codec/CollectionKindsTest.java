package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.bytes.CollectionKinds;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CollectionKindsTest {
  record Shelf(
      String label, Map<Integer, String> books, Set<String> tags, Collection<String> readers) {}

  record Library(List<Shelf> shelves) {}

  static Stream<Codec> codecs() {
    return Stream.of(CompactCodec.ofDefaults(), JsonCodec.ofDefaults());
  }

  @ParameterizedTest
  @MethodSource("codecs")
  void notesRestoreSortedCollectionsAndSets(Codec codec) {
    Shelf shelf =
        new Shelf(
            "x".repeat(300),
            new TreeMap<>(Map.of(2, "b", 1, "a")),
            new TreeSet<>(Set.of("new")),
            new HashSet<>(Set.of("ann")));

    Library restored = copy(codec, new Library(List.of(shelf, shelf)));

    assertThat(restored.shelves())
        .containsExactly(shelf, shelf)
        .allSatisfy(each -> {
          assertThat(each.books()).isInstanceOf(SortedMap.class);
          assertThat(each.tags()).isInstanceOf(SortedSet.class);
          assertThat(each.readers()).isInstanceOf(Set.class);
        });
  }

  @ParameterizedTest
  @MethodSource("codecs")
  void mapWithItsOwnComparatorKeepsItsOrderAndIsReadOnly(Codec codec) {
    Map<Integer, String> books = new TreeMap<>(Comparator.reverseOrder());
    books.putAll(Map.of(1, "a", 2, "b"));
    Library library = new Library(List.of(new Shelf("", books, Set.of(), List.of())));

    Map<Integer, String> restored = copy(codec, library).shelves().get(0).books();

    assertThat(restored.keySet()).containsExactly(2, 1);
    assertThatExceptionOfType(UnsupportedOperationException.class)
        .isThrownBy(() -> restored.put(3, "c"));
  }

  @Test
  void notesHaveAVersionAndThenTheDistanceAndKindOfEachPlace() {
    CollectionKinds kinds = new CollectionKinds();
    assertThat(kinds.isEmpty()).isTrue();

    kinds.add(5, 2);
    kinds.add(12, 1);

    assertThat(kinds.isEmpty()).isFalse();
    assertThat(kinds.encode()).containsExactly(1, 5, 2, 7, 1);
  }

  @Test
  void notesOfANewerVersionAreRejected() {
    assertThatExceptionOfType(CodecException.class)
        .isThrownBy(() -> CollectionKinds.decode(new byte[] {2}))
        .withMessageContaining("version 2");
  }

  private static Library copy(Codec codec, Library library) {
    Format<Library> format = codec.format(Library.class);
    CollectionKinds kinds = new CollectionKinds();
    ByteOutput out = new ByteOutput(16).keepCollectionKinds(kinds);
    format.write(library, out);
    byte[] bytes = out.toByteArray();

    CollectionKinds stored = CollectionKinds.decode(kinds.encode());
    return format.read(new ByteInput(bytes, 0, bytes.length).keepCollectionKinds(stored));
  }
}
