package io.ashlar.spring.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.data.domain.Example;
import org.springframework.data.domain.Limit;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Range;
import org.springframework.data.domain.ScrollPosition;
import org.springframework.data.domain.Sort;

class PagingKeysTest {
  @Test
  void pagingArgumentsHaveTheSameKeyExactlyIfTheyAreEqual() {
    assertThat(keys()).doesNotHaveDuplicates().isEqualTo(keys());
  }

  @Test
  void exampleIsRefusedBecauseItsProbeMayPrintOnlySomeFields() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Keys.text(Example.of(new Object())))
        .withMessageContaining("cannot be converted to a unique string");
  }

  private static Date dateOf(long millis) {
    return Date.from(Instant.ofEpochMilli(millis));
  }

  private static List<String> keys() {
    return Stream.of(
            Pageable.unpaged(),
            Pageable.unpaged(Sort.by("name")),
            Pageable.unpaged(Sort.by("name").descending()),
            Pageable.unpaged(Sort.by(Sort.Order.by("name").ignoreCase())),
            Pageable.unpaged(Sort.by(Sort.Order.by("name").nullsLast())),
            Pageable.ofSize(3),
            PageRequest.of(1, 3),
            PageRequest.of(1, 3, Sort.by("name")),
            Sort.unsorted(),
            Sort.by("name"),
            Limit.of(3),
            Limit.of(4),
            Limit.unlimited(),
            ScrollPosition.offset(),
            ScrollPosition.offset(3),
            ScrollPosition.keyset(),
            ScrollPosition.forward(Map.of("id", 3)),
            ScrollPosition.backward(Map.of("id", 3)),
            ScrollPosition.forward(Map.of("id", "3")),
            ScrollPosition.forward(Map.of("at", dateOf(1_000))),
            ScrollPosition.forward(Map.of("at", dateOf(1_500))),
            ScrollPosition.forward(new TreeMap<>(Map.of("a", "x, b=y", "b", "z"))),
            ScrollPosition.forward(new TreeMap<>(Map.of("a", "x", "b", "y, b=z"))),
            Range.unbounded(),
            Range.closed(dateOf(0), dateOf(1_000)),
            Range.closed(dateOf(0), dateOf(1_500)),
            Range.open(dateOf(0), dateOf(1_500)))
        .map(Keys::text)
        .toList();
  }
}
