package io.ashlar.kv.bucket;

import io.ashlar.kv.KvException;
import io.ashlar.kv.coordinator.Binding;
import io.ashlar.kv.coordinator.CompoundCall;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.coordinator.ReadOperation;
import io.ashlar.kv.coordinator.UnreadableCellException;
import io.ashlar.kv.node.KvRuntime;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.topology.StoredType;
import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.codec.LossCheck;
import io.ashlar.resilience.Deadline;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a release of the application from erasing data that only another release's type can hold.
 * Thread-safe.
 *
 * <p>A conditional write already knows the value that it replaces. A blind write reads its key
 * first, but only if the bucket lists a version of the type with parts that this one lacks. A value
 * that arrives between that read and the write is concurrent with it, and can be overwritten as
 * always.
 *
 * <p>This process may not have learned of such a version yet. A new version therefore begins an
 * epoch, and replicas reject the requests of earlier epochs. A write that has not read is then
 * <i>withheld</i>: it ends without effect, and begins again with the read.
 */
final class OverwriteGuard {
  /**
   * A blind write.
   *
   * @param writing creates an attempt of the write
   * @param reading creates the read of its key
   * @param check throws if the write may not replace what was read
   */
  record BlindWrite(
      Supplier<Operation<@Nullable Void>> writing,
      Supplier<ReadOperation> reading,
      Consumer<ReadOperation.Result> check) {}

  /** The check for each version of the type, by its position in the bucket's definition. */
  private record Checks(List<StoredType> versions, List<LossCheck> byVersion, boolean areNeeded) {}

  private final KvRuntime runtime;
  private final Binding binding;
  private final Scanner scanner;
  private final Encoding<?> values;
  private final boolean canLackParts;

  /** The checks for the definition that was seen last. A race only repeats their creation. */
  private volatile Checks checks = new Checks(List.of(), List.of(), false);

  OverwriteGuard(KvRuntime runtime, Binding binding, Scanner scanner, Encoding<?> values) {
    this.runtime = runtime;
    this.binding = binding;
    this.scanner = scanner;
    this.values = values;
    this.canLackParts = values.canLackParts();
  }

  /** Returns whether a blind write must read first, also because the versions are still unknown. */
  boolean mayErase() {
    if (!canLackParts) {
      return false;
    }
    Binding.Bound bound = binding.resolve(runtime.topology());
    return bound == null || checksOf(bound).areNeeded;
  }

  @SuppressWarnings("ReferenceEquality") // Each write would otherwise compare all descriptions.
  private Checks checksOf(Binding.Bound bound) {
    Checks known = checks;
    List<StoredType> versions = bound.bucket().values();
    if (known.versions != versions) {
      List<LossCheck> byVersion =
          known.versions.equals(versions)
              ? known.byVersion
              : versions.stream().map(values::lossCheck).toList();
      known = new Checks(versions, byVersion, byVersion.stream().anyMatch(LossCheck::isNeeded));
      checks = known;
    }
    return known;
  }

  /** Returns an attempt that is withheld unless every version of the type is known to be safe. */
  Operation<@Nullable Void> withoutRead(BlindWrite blind) {
    Operation<@Nullable Void> write = blind.writing.get();
    Checks known = checks;
    return canLackParts ? write.withheldBeyond(known.areNeeded ? 0 : known.versions.size()) : write;
  }

  /** Carries out a write, and waits for it. */
  void call(BlindWrite blind) {
    if (!mayErase()) {
      Operation<@Nullable Void> write = withoutRead(blind);
      runtime.call(write);
      if (!write.isWithheld()) {
        return;
      }
    }
    try (CompoundCall call = runtime.beginCompound()) {
      check(call, blind.reading, blind.check);
      runtime.call(call.step(blind.writing.get()));
    }
  }

  /** Reads a key as a step of a call, and checks the result. */
  void check(
      CompoundCall call, Supplier<ReadOperation> read, Consumer<ReadOperation.Result> check) {
    try {
      check.accept(runtime.read(() -> call.step(read.get())));
    } catch (UnreadableCellException e) {
      // Overwriting such a cell is the way to repair it.
    }
  }

  /** Begins a write, whose future also fails if an argument is rejected. */
  CompletableFuture<@Nullable Void> begin(Supplier<BlindWrite> arguments) {
    try {
      BlindWrite blind = arguments.get();
      if (!canLackParts) {
        return runtime.begin(blind.writing.get());
      }
      return forCaller(mayErase() ? readAndBegin(blind) : beginWithoutRead(blind));
    } catch (Throwable e) { // A codec runs the application's code.
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<@Nullable Void> beginWithoutRead(BlindWrite blind) {
    Deadline deadline = Deadline.current();
    Operation<@Nullable Void> write = withoutRead(blind);
    return runtime
        .begin(write)
        .<@Nullable Void>thenCompose(
            _ -> write.isWithheld() ? within(deadline, () -> readAndBegin(blind)) : write.future);
  }

  private CompletableFuture<@Nullable Void> readAndBegin(BlindWrite blind) {
    Deadline deadline = Deadline.current();
    ReadOperation read = blind.reading.get();
    CompoundCall call = runtime.beginCompound();
    Supplier<CompletableFuture<@Nullable Void>> write =
        () -> runtime.begin(call.step(blind.writing.get()));
    return runtime
        .begin(call.step(read))
        .handle((result, failure) -> {
          if (failure == null) {
            blind.check.accept(result);
          } else if (!(failure instanceof UnreadableCellException)) {
            throw new CompletionException(failure);
          }
          return write;
        })
        .<@Nullable Void>thenCompose(next -> within(deadline, next))
        .whenComplete((_, _) -> call.close());
  }

  private static CompletableFuture<@Nullable Void> within(
      @Nullable Deadline deadline, Supplier<CompletableFuture<@Nullable Void>> step) {
    return deadline == null ? step.get() : deadline.<@Nullable Void>callAsync(step::get);
  }

  /** Gives the caller a future of its own, because cancelling a stage would skip its action. */
  private static CompletableFuture<@Nullable Void> forCaller(
      CompletableFuture<@Nullable Void> stage) {
    CompletableFuture<@Nullable Void> result = new CompletableFuture<>();
    CompletableFuture<?> _ =
        stage.whenComplete((_, failure) -> {
          if (failure == null) {
            result.complete(null);
          } else {
            result.completeExceptionally(Objects.requireNonNullElse(failure.getCause(), failure));
          }
        });
    return result;
  }

  /** Rejects the replacement of the single value that a read has returned. */
  void requireReplaceable(ReadOperation.Result stored) {
    if (stored.isLive()) {
      int version = Objects.requireNonNull(stored.cell()).payload().readByte();
      requireReplaceable(version, Fields.input(stored.value()));
    }
  }

  /** Rejects the replacement of a cell with a single value. */
  void requireReplaceable(Cell stored) {
    if (canLackParts && !stored.isTombstone()) {
      requireReplaceable(stored.payload());
    }
  }

  /** Rejects the replacement of a value, which is preceded by the version of its type. */
  void requireReplaceable(ByteInput payload) {
    requireReplaceable(payload.readByte(), payload);
  }

  private void requireReplaceable(int version, ByteInput value) {
    List<LossCheck> byVersion = checksOf(scanner.bound()).byVersion;
    if (!canLackParts || version < 0) {
      return;
    } else if (version >= byVersion.size()) {
      throw new KvException(
          "a write to %s had no effect, because the stored value has the version %d of its type, which this process does not know yet. Try again. To discard the value, delete its key first"
              .formatted(binding.request.name(), version));
    }
    String part = byVersion.get(version).lostPart(value);
    if (part != null) {
      throw new KvException(
          "a write to %s had no effect, because it would erase %s. To discard the value, delete its key first"
              .formatted(binding.request.name(), LossCheck.explain(part)));
    }
  }
}
