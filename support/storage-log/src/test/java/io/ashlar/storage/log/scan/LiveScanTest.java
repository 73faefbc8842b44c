package io.ashlar.storage.log.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.Scan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LiveScanTest {
  private static final int ENTRIES = 100;

  private final Scan<Integer, String> scan = new LiveScan<>(Pass::new);
  private int openPasses;
  private int entriesRead;

  private final class Pass implements OpenScan<Integer, String> {
    private final ScanOrder order;
    private int done;

    Pass(ScanOrder order) {
      this.order = order;
      openPasses++;
    }

    @Override
    public boolean tryAdvance(Consumer<? super Map.Entry<Integer, String>> action) {
      if (done == ENTRIES) {
        return false;
      }
      entriesRead++;
      done++;
      action.accept(Map.entry(order == ScanOrder.ASCENDING ? done - 1 : ENTRIES - done, ""));
      return true;
    }

    @Override
    public void close() {
      openPasses--;
    }
  }

  @AfterEach
  void nothingStaysOpen() {
    assertThat(openPasses).isZero();
  }

  @Test
  void streamReadsOnlyWhatItsTerminalOperationNeeds() {
    Stream<Integer> keys = scan.descending().stream().map(Map.Entry::getKey).limit(2);
    assertThat(openPasses).isZero();

    assertThat(keys.toList()).containsExactly(99, 98);
    assertThat(entriesRead).isEqualTo(2);
  }

  @Test
  void exceptionEndsThePass() {
    assertThatThrownBy(() -> scan.forEach(entry -> entry.setValue("")))
        .isInstanceOf(UnsupportedOperationException.class);
    assertThatThrownBy(() -> scan.stream().forEach(entry -> entry.setValue("")))
        .isInstanceOf(UnsupportedOperationException.class);
  }

  @Test
  void abandonedIteratorHasAlreadyReadTheWholeRange() {
    assertThat(scan.stream().iterator().next().getKey()).isZero();

    assertThat(entriesRead).isEqualTo(ENTRIES);
  }

  @Test
  void passIsNeverSplitAmongThreads() {
    List<Map.Entry<Integer, String>> all = new ArrayList<>();
    scan.forEach(all::add);

    assertThat(scan.stream().parallel().toList()).hasSize(ENTRIES).isEqualTo(all);
    try (Pass pass = new Pass(ScanOrder.ASCENDING)) {
      assertThat(pass.trySplit()).isNull();
      assertThat(pass.estimateSize()).isEqualTo(Long.MAX_VALUE);
    }
  }
}
