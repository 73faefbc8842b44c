package io.ashlar.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.scan.RangeEntries;
import io.ashlar.storage.log.scan.ScanOrder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EntriesTest {
  @Test
  void streamBeginsItsScanLateAndReadsOnlyWhatItNeeds() {
    AtomicInteger scans = new AtomicInteger();
    AtomicInteger reads = new AtomicInteger();
    Entries<Integer, String> endless =
        () -> {
          scans.incrementAndGet();
          return Stream.generate(() -> Map.entry(reads.incrementAndGet(), "value")).iterator();
        };

    Stream<Integer> keys = endless.stream().map(Map.Entry::getKey).limit(2);
    assertThat(scans).hasValue(0);

    assertThat(keys).containsExactly(1, 2);
    assertThat(reads).hasValue(2);
  }

  @Test
  void rangeIsScannedInTheRequestedOrder() {
    SortedEntries<ScanOrder, String> entries =
        new RangeEntries<>(order -> List.of(Map.entry(order, "")).iterator());

    assertThat(entries).containsExactly(Map.entry(ScanOrder.ASCENDING, ""));
    assertThat(entries.descending()).containsExactly(Map.entry(ScanOrder.DESCENDING, ""));
  }
}
