package io.ashlar.storage.log.scan;

import io.ashlar.storage.log.Scan;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A range of a live map, which is opened again for each pass. */
public final class LiveScan<K, V> implements Scan<K, V> {
  private final ScanOrder order;
  private final Function<ScanOrder, OpenScan<K, V>> open;

  /** Creates an ascending scan from a function that begins a pass over the range. */
  public LiveScan(Function<ScanOrder, OpenScan<K, V>> open) {
    this(ScanOrder.ASCENDING, open);
  }

  private LiveScan(ScanOrder order, Function<ScanOrder, OpenScan<K, V>> open) {
    this.order = order;
    this.open = open;
  }

  @Override
  public Scan<K, V> descending() {
    return new LiveScan<>(ScanOrder.DESCENDING, open);
  }

  @Override
  public void forEach(Consumer<? super Map.Entry<K, V>> action) {
    try (OpenScan<K, V> pass = open.apply(order)) {
      pass.forEachRemaining(action);
    }
  }

  @Override
  public Stream<Map.Entry<K, V>> stream() {
    // flatMap opens its inner stream in the terminal operation, and closes it however that ends.
    return Stream.of(order).flatMap(this::openStream);
  }

  private Stream<Map.Entry<K, V>> openStream(ScanOrder direction) {
    OpenScan<K, V> pass = open.apply(direction);
    return StreamSupport.stream(pass, /* parallel= */ false).onClose(pass::close);
  }
}
