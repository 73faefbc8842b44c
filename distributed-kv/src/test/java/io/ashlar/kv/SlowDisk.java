package io.ashlar.kv;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A disk whose writes end when the test decides. */
final class SlowDisk implements CellStore {
  private final MemoryCells cells = new MemoryCells(256);
  private final List<Answer> waiting = new ArrayList<>();

  void end(@Nullable Refusal refusal) {
    List<Answer> ended = List.copyOf(waiting);
    waiting.clear();
    ended.forEach(answer -> answer.written(refusal));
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
  public void whenKept(byte[] key, Answer answer) {
    waiting.add(answer);
  }

  @Override
  public Page page(int partition, byte[] after, int maxBytes) {
    return cells.page(partition, after, maxBytes);
  }
}
