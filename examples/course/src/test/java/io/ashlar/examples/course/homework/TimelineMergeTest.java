package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TimelineMergeTest {
  private static Iterator<Long> source(long... ids) {
    return LongStream.of(ids).iterator();
  }

  private static List<Long> page(long cursor) {
    return TimelineMerge.page(
        List.of(source(900, 700, 200), source(), source(800, 700, 600, 500)), cursor, 4);
  }

  @Test
  void pagesShowEachPostOnce() {
    assertThat(page(Long.MAX_VALUE))
        .as("Post 700 was both pushed and pulled")
        .containsExactly(900L, 800L, 700L, 600L);
    assertThat(page(600)).as("The cursor's post was already shown").containsExactly(500L, 200L);
    assertThat(page(200)).isEmpty();
  }

  @Test
  void readsLittleMoreThanOnePage() {
    Iterator<Long> celebrity =
        LongStream.iterate(1_000, id -> id - 2)
            .peek(id ->
                assertThat(id)
                    .withFailMessage("Stop reading when the page is full.")
                    .isGreaterThan(980))
            .iterator();

    assertThat(TimelineMerge.page(List.of(celebrity, source(999)), Long.MAX_VALUE, 3))
        .containsExactly(1_000L, 999L, 998L);
  }

  @Test
  void cursorNeedNotBeInASourceAndAPostCanBeInAll() {
    List<Iterator<Long>> sources =
        List.of(source(900, 800, 700, 300), source(900, 800, 700), source(800, 700, 400));

    assertThat(TimelineMerge.page(sources, 850, 3))
        .as("The cursor's post was deleted, and duplicates do not count toward the size")
        .containsExactly(800L, 700L, 400L);
  }

  @Test
  void comparesAllBitsOfAnId() {
    long large = 1L << 60;

    assertThat(
            TimelineMerge.page(
                List.of(source(5), source(large + 1), source(large + 2)), Long.MAX_VALUE, 9))
        .as("Snowflake ids fit neither an int nor a double")
        .containsExactly(large + 2, large + 1, 5L);
  }

  @Test
  void pageWithoutSourcesOrSizeIsEmpty() {
    assertThat(TimelineMerge.page(List.of(), Long.MAX_VALUE, 3)).as("There is no source").isEmpty();
    assertThat(TimelineMerge.page(List.of(source(1)), Long.MAX_VALUE, 0))
        .as("The size is 0")
        .isEmpty();
  }
}
