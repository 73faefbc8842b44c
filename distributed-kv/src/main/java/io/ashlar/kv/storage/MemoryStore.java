package io.ashlar.kv.storage;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.memory.Budget;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.version.Cell;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Shards in hash tables, whose memory counts against the node's budget. */
public final class MemoryStore implements ShardStore {
  /** About the memory of a shard's tree and of its hints for sweeps. */
  private static final int SHARD_BYTES = 2_500;

  private final Budget budget;
  private final Map<ByteBuffer, MemoryShard> shards = new HashMap<>();
  private long complete;

  public MemoryStore(Budget budget) {
    this.budget = budget;
  }

  @Override
  public Shard open(int bucket, int partition, BucketStorage storage) {
    byte[] prefix = KeyLayout.prefix(bucket, partition);
    return shards.computeIfAbsent(ByteBuffer.wrap(prefix), unused -> new MemoryShard(prefix));
  }

  @Override
  public void retain(Set<Shard> kept) {
    for (MemoryShard shard : List.copyOf(shards.values())) {
      if (!kept.contains(shard)) {
        shards.remove(ByteBuffer.wrap(shard.prefix));
        budget.addStored(-shard.memory);
      }
    }
  }

  @Override
  public boolean fitsWrite(long bytes) {
    return budget.fitsWrite(bytes);
  }

  @Override
  public boolean fitsRepair(long bytes) {
    return budget.fitsRepair(bytes);
  }

  @Override
  public long completeSince(BucketStorage storage) {
    return complete;
  }

  @Override
  public void markComplete(long incarnation) {
    complete = incarnation;
  }

  /** One table for each branch of the tree, so that the scan of a leaf reads a small one. */
  private final class MemoryShard extends Shard {
    private final @Nullable CellTable[] tables = new CellTable[MerkleTree.FANOUT];
    private long memory;

    MemoryShard(byte[] prefix) {
      super(prefix);
    }

    @Override
    public @Nullable Cell get(byte[] key) {
      CellTable table = tables[KeyLayout.leaf(key) / MerkleTree.FANOUT];
      return table == null ? null : table.get(key);
    }

    @Override
    void set(byte[] key, @Nullable Cell cell) {
      int branch = KeyLayout.leaf(key) / MerkleTree.FANOUT;
      CellTable table = tables[branch];
      long before = table == null ? 0 : table.bytes();
      if (table == null) {
        table = new CellTable();
        tables[branch] = table;
      }
      if (cell == null) {
        table.remove(key);
      } else {
        table.put(key, cell);
      }
      long growth = table.bytes() - before + (memory == 0 ? SHARD_BYTES : 0);
      if (growth != 0) {
        memory += growth;
        budget.addStored(growth);
      }
    }

    @Override
    public boolean scan(int leaf, byte[] after, Visitor visitor) {
      CellTable table = tables[leaf / MerkleTree.FANOUT];
      return table == null || table.scan(leaf, after, visitor);
    }
  }
}
