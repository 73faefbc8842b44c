package io.ashlar.raft;

import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Saves and restores the state of a {@link StateMachine}. A member keeps every command in its log
 * until a snapshot covers it, so every state machine needs snapshots.
 *
 * <p>{@link #ofValue} is enough for a state that is one value. Implement this interface if the
 * state is on disk, or so large that commands should not wait while it is encoded.
 *
 * <p>A snapshot that fails is logged and retried. If snapshots keep failing until the {@linkplain
 * RaftNodeBuilder#maxLogBytes log is full}, the member stops.
 */
public interface Snapshotter {
  /**
   * Returns a snapshotter for a state that is one value of the {@link CompactCodec}'s types. Use a
   * record even for one number, so that a later release can add fields.
   *
   * <pre>{@code
   * public record State(long sum) {}
   *
   * Snapshotter.ofValue(State.class, () -> new State(sum), saved -> sum = saved.sum())
   * }</pre>
   *
   * <p>The value may be mutable, because it is encoded before the next command runs. The encoded
   * value must be smaller than 2 GiB, and briefly takes up to three times its size on the heap,
   * plus about 50 bytes for each mutable object. A later release can restore it after its type has
   * gained a field with a default. An earlier release stops if it would lose data of that field.
   *
   * <p>A collection or map in natural order is restored sorted, and a set as a set. One with its
   * own comparator is restored read-only, and throws if it is changed or searched for an absent
   * key, so copy it in the setter. All others are mutable and have insertion order, so commands
   * must not depend on the order of a hash table. A mutable object, collection or array that the
   * value refers to twice is restored as one object. A view of a collection is restored as a copy,
   * and references must not form a cycle. Every string is restored unchanged, even if it has half
   * of a surrogate pair.
   *
   * @param type the class of the value
   * @param getter returns the whole state
   * @param setter replaces the whole state
   * @param <S> the type of the value
   * @return a snapshotter that calls both functions in the state machine thread
   * @throws IllegalArgumentException if the class cannot be encoded
   */
  static <S> Snapshotter ofValue(Class<S> type, Supplier<S> getter, Consumer<S> setter) {
    return ofValue(CompactCodec.ofDefaults().format(type), getter, setter);
  }

  /**
   * {@return a snapshotter for one value in the format of any codec} See {@link #ofValue(Class,
   * Supplier, Consumer)}. Only the compact codec restores shared objects as such. With any other,
   * each reference gets a copy of its own, so keep each mutable object in one place. With a {@code
   * JacksonCodec}, your mapper chooses the classes of restored collections.
   *
   * @param format the format of the value
   * @param getter returns the whole state
   * @param setter replaces the whole state
   * @param <S> the type of the value
   */
  static <S> Snapshotter ofValue(Format<S> format, Supplier<S> getter, Consumer<S> setter) {
    return new ValueSnapshotter<>(format, getter, setter);
  }

  /**
   * Begins a snapshot of the current state. No commands are applied while this method runs, so it
   * should only capture the state, for example by copying a reference to an immutable map, and
   * return a task that writes it while commands continue.
   *
   * <p>The folder may contain hard links to files that never change. A file that the previous
   * snapshot links to as well is not read again.
   *
   * @param folder an empty folder, for any files and folders
   * @return a task that writes the state to the folder
   * @throws IOException if that fails, which abandons this snapshot
   */
  SnapshotTask snapshot(Path folder) throws IOException;

  /**
   * Replaces the state with the contents of a snapshot written by this or another member.
   *
   * @param folder the files of the snapshot, which must not be changed. They can be deleted after
   *     this call
   * @throws IOException if that fails, which stops this member
   */
  void restore(Path folder) throws IOException;
}
