package io.ashlar.kv.node;

import io.ashlar.kv.protocol.Page;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.replica.CellStore;
import io.ashlar.kv.replica.MemoryCells;
import io.ashlar.kv.replica.Prefetcher;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A disk whose writes end when the test decides. */
final class SlowDisk implements CellStore {
  private final MemoryCells cells = new MemoryCells(256);
  private final List<Response> waiting = new ArrayList<>();

  void end(@Nullable Rejection rejection) {
    List<Response> ended = List.copyOf(waiting);
    waiting.clear();
    ended.forEach(response -> response.written(rejection));
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return cells.get(key);
  }

  @Override
  public void expect(byte[] key, Prefetcher prefetcher) {}

  @Override
  public void put(byte[] key, byte[] cell, boolean sync) {
    cells.put(key, cell, sync);
  }

  @Override
  public boolean isKept(byte[] key) {
    return false;
  }

  @Override
  public void whenKept(byte[] key, Response response) {
    waiting.add(response);
  }

  @Override
  public Page page(int partition, byte[] after, int maxBytes) {
    return cells.page(partition, after, maxBytes);
  }
}
