package io.ashlar.kv.coordinator;

import io.ashlar.kv.protocol.KeyLayout;
import org.jspecify.annotations.Nullable;

/**
 * A call on one key.
 *
 * @param <T> the type of its result
 */
abstract class KeyOperation<T extends @Nullable Object> extends QuorumOperation<T> {
  final byte[] encodedKey;
  private final OperationKind kind;

  KeyOperation(Coordinator coordinator, Binding binding, OperationKind kind, byte[] encodedKey) {
    super(coordinator, binding);
    this.kind = kind;
    this.encodedKey = encodedKey;
  }

  @Override
  public final OperationKind kind() {
    return kind;
  }

  @Override
  final byte[] keyIn(Binding.Bound definition) {
    return KeyLayout.of(definition.bucket().id(), definition.topology().partitions(), encodedKey);
  }
}
