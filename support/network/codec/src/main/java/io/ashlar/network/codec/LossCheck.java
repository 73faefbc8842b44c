package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Description.Kind;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the data in an encoded value that another version of its type would lose. The stores and
 * Raft ask it before a release overwrites or applies a value. Immutable and thread-safe.
 *
 * <p>A reader loses a part that it lacks: a field whose value differs from its default, an enum
 * constant, or a variant, at any depth. These parts do not count:
 *
 * <ul>
 *   <li>a part that the reader declares as {@link Removed}. With {@link #ofReplicated}, that holds
 *       only for fields
 *   <li>a field without a default. No compatible release can have added it, so the reader is the
 *       later release, and has removed it
 *   <li>any part of a writer that has not {@linkplain Format#descriptionWithDefaults described its
 *       defaults}
 * </ul>
 *
 * <p>The check needs two descriptions and no class, so a process can also run it on behalf of
 * another one. It reads a value once, and creates none of its objects.
 */
public final class LossCheck {
  /** The check for a reader that loses nothing. */
  public static final LossCheck NONE = new LossCheck(null, CompactCursor::new);

  /**
   * The same part of a type in both versions.
   *
   * @param isReplicated whether the reader must act on the value as the writer's version would
   */
  private record Versions(Description writer, Description reader, boolean isReplicated) {
    boolean areComparable() {
      return writer.kind == reader.kind
          && writer.kind != Kind.SCALAR
          && writer.kind != Kind.PARAMETERS;
    }

    /** Returns the number of the writer's fields, constants or variants, or of its parts. */
    int size() {
      return writer.kind == Kind.ENUM ? writer.names.size() : writer.parts.size();
    }

    /** Returns the reader's index of one of the writer's parts, or -1 if it lacks that part. */
    int readerIndex(int index) {
      return writer.hasNamedParts() ? reader.indexOf(writer.names.get(index)) : index;
    }

    Versions part(int index) {
      return new Versions(
          writer.parts.get(index), reader.parts.get(readerIndex(index)), isReplicated);
    }

    /** Returns whether the reader lacks a part, and may not discard it. */
    boolean isProtected(int index) {
      if (readerIndex(index) >= 0) {
        return false;
      }
      boolean isRemoved = reader.removed.contains(writer.names.get(index));
      return writer.kind == Kind.RECORD
          ? !isRemoved && writer.defaults.get(index) != null
          : !isRemoved || isReplicated;
    }
  }

  /** Null if no value can lose anything. */
  private final @Nullable Versions root;

  private final Function<ByteInput, ValueCursor> cursors;

  private LossCheck(@Nullable Versions root, Function<ByteInput, ValueCursor> cursors) {
    this.root = root;
    this.cursors = cursors;
  }

  /**
   * Returns the check for the data that one version of a type has, and another one would lose.
   *
   * @param format any format of the codec that has encoded the values. Unless that is a {@link
   *     CompactCodec} or a {@link JsonCodec}, nothing is known about them, and nothing is found
   * @param writer the {@link Format#descriptionWithDefaults} of the version that has encoded them
   * @param reader that of the version that would overwrite or apply them
   * @return the check, which the caller should keep
   * @throws CodecException if a description is malformed
   */
  public static LossCheck of(Format<?> format, byte[] writer, byte[] reader) {
    return of(format, writer, reader, /* isReplicated= */ false);
  }

  /**
   * Returns the check for a value that several releases must apply alike. A reader can skip a
   * removed field, but it cannot act on a constant or a variant that it has removed, so those count
   * as lost.
   *
   * @param format as for {@link #of}
   * @param writer the description of the version that has encoded the values
   * @param reader that of the version that would apply them
   * @return the check, which the caller should keep
   * @throws CodecException if a description is malformed
   */
  public static LossCheck ofReplicated(Format<?> format, byte[] writer, byte[] reader) {
    return of(format, writer, reader, /* isReplicated= */ true);
  }

  private static LossCheck of(
      Format<?> format, byte[] writer, byte[] reader, boolean isReplicated) {
    boolean isJson = format instanceof JsonCodec.JsonFormat;
    if (!(isJson || format instanceof Shape) || writer.length == 0 || reader.length == 0) {
      return NONE;
    }
    Function<ByteInput, ValueCursor> cursors = isJson ? JsonCursor::new : CompactCursor::new;
    Versions root =
        new Versions(Description.decode(writer), Description.decode(reader), isReplicated);
    return root.writer.hasDefaults && hasProtectedPart(root) ? new LossCheck(root, cursors) : NONE;
  }

  /** Searches without recursion, because a hostile description can be thousands of levels deep. */
  private static boolean hasProtectedPart(Versions root) {
    Set<Versions> seen = new HashSet<>(List.of(root));
    Queue<Versions> open = new ArrayDeque<>(seen);
    while (!open.isEmpty()) {
      Versions type = open.remove();
      for (int i = 0; type.areComparable() && i < type.size(); i++) {
        if (type.isProtected(i)) {
          return true;
        } else if (type.writer.kind != Kind.ENUM
            && type.readerIndex(i) >= 0
            && seen.add(type.part(i))) {
          open.add(type.part(i));
        }
      }
    }
    return false;
  }

  /** {@return whether any value can lose a part} If not, the caller need not fetch a value. */
  public boolean isNeeded() {
    return root != null;
  }

  /**
   * Returns the first part of a value that the reader would lose.
   *
   * @param value positioned at the writer's value. Its position is undefined afterwards
   * @return the path of the part, such as {@code items.count} or {@code plan.GOLD}. Null if there
   *     is none, or if the value is malformed, so that it can still be repaired by overwriting it
   */
  public @Nullable String lostPart(ByteInput value) {
    if (root == null) {
      return null;
    }
    try (ValueCursor cursor = cursors.apply(value)) {
      return search(root, cursor);
    } catch (CodecException malformed) {
      return null;
    }
  }

  /**
   * {@return the end of an error message, which names a part and the ways to get it accepted}
   *
   * @param part a result of {@link #lostPart}
   */
  public static String explain(String part) {
    return part
        + ", which this release's type lacks. Use the release that has it. If it was renamed, give it @StoredAs with its old name. If it was removed on purpose, list it in @Removed";
  }

  private static @Nullable String search(Versions type, ValueCursor cursor) {
    if (!type.areComparable()) {
      cursor.skip(type.writer);
      return null;
    }
    return cursor.searchParts(type.writer, index -> searchPart(type, index, cursor));
  }

  private static @Nullable String searchPart(Versions type, int index, ValueCursor cursor) {
    Description writer = type.writer;
    if (type.isProtected(index)) {
      byte[] missing = writer.kind == Kind.RECORD ? writer.defaults.get(index) : null;
      return missing != null && cursor.skipIfEqual(missing) ? null : writer.names.get(index);
    } else if (writer.kind == Kind.ENUM) {
      return null;
    } else if (type.readerIndex(index) < 0) {
      cursor.skip(writer.parts.get(index));
      return null;
    }
    String lost = search(type.part(index), cursor);
    return lost != null && writer.hasNamedParts() ? writer.names.get(index) + "." + lost : lost;
  }
}
