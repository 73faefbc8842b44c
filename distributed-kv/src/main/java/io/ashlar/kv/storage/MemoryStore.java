package io.ashlar.kv.storage;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.memory.Watermark;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.version.Cell;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shards in hash tables, whose memory counts against the node's budget. */
public final class MemoryStore implements ShardStore {
  /** About the memory of a shard's tree and of its hints for sweeps. */
  private static final int SHARD_BYTES = 2_500;

  private static final int MAX_SINGLE_TABLE_ENTRIES = 1_000;

  private final MemoryBudget budget;
  private final Map<ByteBuffer, MemoryShard> shards = new HashMap<>();
  private long completeIncarnation;

  public MemoryStore(MemoryBudget budget) {
    this.budget = budget;
  }

  @Override
  public Shard open(int bucket, int partition, BucketStorage storage) {
    byte[] prefix = KeyLayout.prefix(bucket, partition);
    return shards.computeIfAbsent(ByteBuffer.wrap(prefix), _ -> new MemoryShard(prefix));
  }

  @Override
  public void retain(Set<Shard> kept) {
    for (MemoryShard shard : List.copyOf(shards.values())) {
      if (!kept.contains(shard)) {
        shards.remove(ByteBuffer.wrap(shard.prefix));
        budget.addStored(-shard.memoryBytes);
      }
    }
  }

  @Override
  public boolean fits(long bytes, Watermark watermark) {
    return budget.fits(bytes, watermark);
  }

  @Override
  public long lastCompleteIncarnation(BucketStorage storage) {
    return completeIncarnation;
  }

  @Override
  public void markComplete(long incarnation) {
    completeIncarnation = incarnation;
  }

  /**
   * A small shard has one table, which keeps the path to an entry in the processor's cache. A large
   * one has a table for each branch of its tree, so that the scan of a leaf reads a small one.
   */
  private final class MemoryShard extends Shard {
    private CellTable[] tables = {new CellTable()};
    private long memoryBytes;

    MemoryShard(byte[] prefix) {
      super(prefix);
    }

    private CellTable tableOf(int leaf) {
      return tables[leaf * tables.length / MerkleTree.LEAVES];
    }

    @Override
    public CellTable tableOf(byte[] key) {
      return tableOf(KeyLayout.leaf(key));
    }

    @Override
    public @Nullable Cell get(byte[] key) {
      return tableOf(key).get(key);
    }

    @Override
    void set(byte[] key, @Nullable Cell cell) {
      CellTable table = tableOf(key);
      long before = table.bytes();
      if (cell == null) {
        table.remove(key);
      } else {
        table.put(key, cell);
      }
      if (tables.length == 1 && table.size() > MAX_SINGLE_TABLE_ENTRIES) {
        tables = table.split(MerkleTree.FANOUT);
        grow(Stream.of(tables).mapToLong(CellTable::bytes).sum() - before);
      } else if (table.bytes() != before) {
        grow(table.bytes() - before + (memoryBytes == 0 ? SHARD_BYTES : 0));
      }
    }

    private void grow(long bytes) {
      memoryBytes += bytes;
      budget.addStored(bytes);
    }

    @Override
    public boolean scan(BitSet leaves, byte[] after, Visitor visitor) {
      int leavesPerTable = MerkleTree.LEAVES / tables.length;
      for (int leaf = leaves.nextSetBit(0); leaf >= 0; ) {
        if (!tableOf(leaf).scan(leaves, after, visitor)) {
          return false;
        }
        leaf = leaves.nextSetBit((leaf / leavesPerTable + 1) * leavesPerTable);
      }
      return true;
    }
  }
}
