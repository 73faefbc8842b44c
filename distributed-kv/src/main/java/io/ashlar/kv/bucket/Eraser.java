package io.ashlar.kv.bucket;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;

import io.ashlar.kv.coordinator.Binding;
import io.ashlar.kv.coordinator.CompoundCall;
import io.ashlar.kv.coordinator.ConditionalWrite;
import io.ashlar.kv.coordinator.Coordinator;
import io.ashlar.kv.coordinator.KeyContext;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.coordinator.SiblingWrite;
import io.ashlar.kv.coordinator.TimeToLive;
import io.ashlar.kv.coordinator.WriteOperation;
import io.ashlar.kv.node.KvRuntime;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.ScanOptions;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.SiblingSet;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the live cells of a bucket page by page, with many deletions in flight. Nothing is
 * decoded, so this needs no types, and also removes entries that this release cannot read.
 */
public final class Eraser {
  private final KvRuntime runtime;
  private final Binding binding;
  private final Scanner scanner;

  Eraser(KvRuntime runtime, Binding binding) {
    this.runtime = runtime;
    this.binding = binding;
    this.scanner = new Scanner(runtime, binding);
  }

  /** Clears a bucket of any kind and types, and returns false if there is no such bucket. */
  public static boolean clear(KvRuntime runtime, String name) {
    Topology topology = runtime.latestTopology();
    BucketDefinition bucket = topology.bucket(name);
    if (bucket == null) {
      return false;
    }
    Binding binding = Backup.binding(bucket, bucket.values().getFirst(), /* keepsOptions= */ false);
    binding.pin(topology); // Otherwise it would create the bucket again after a concurrent drop.
    new Eraser(runtime, binding).clear(MAJORITY, MAJORITY);
    return true;
  }

  void clear(int readQuorum, int writeQuorum) {
    try (CompoundCall call = runtime.beginCompound()) {
      for (Optional<String> cursor = Optional.of(""); cursor.isPresent(); ) {
        Scanner.Cells page =
            scanner.next(call, cursor.get(), readQuorum, Scanner.BULK_ENTRIES, ScanOptions.KEYS);
        // A deletion that has seen no sibling replaces an unreadable cell.
        for (byte[] key : page.unreadable()) {
          page.cells().add(Map.entry(key, Cell.siblings(/* counter= */ 0, SiblingSet.EMPTY)));
        }
        try (CallWindow window = new CallWindow(runtime, call)) {
          for (Map.Entry<byte[], Cell> stored : page.cells()) {
            byte[] key = KeyLayout.encoded(stored.getKey());
            window.<@Nullable Void>add(
                () -> deleting(key, stored.getValue(), writeQuorum), _ -> {});
          }
        }
        cursor = page.next();
      }
    }
  }

  private Operation<@Nullable Void> deleting(byte[] key, Cell found, int writeQuorum) {
    Coordinator coordinator = runtime.coordinator();
    Model model = binding.request.model();
    if (model == Model.SIBLINGS) {
      KeyContext seen =
          KeyContext.of(binding.request.name(), key, scanner.bound(), SiblingSet.of(found));
      return new SiblingWrite(coordinator, binding, key, seen, /* value= */ null, writeQuorum);
    }
    return model == Model.CONDITIONAL
        ? new ConditionalWrite(coordinator, binding, key, Cell.tombstone(), TimeToLive.UNSTATED)
        : new WriteOperation(coordinator, binding, key, Cell.tombstone(), writeQuorum);
  }
}
