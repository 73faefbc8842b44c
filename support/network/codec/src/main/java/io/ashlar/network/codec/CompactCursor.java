package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import java.util.Arrays;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A cursor in a value of the {@link CompactCodec}. */
record CompactCursor(ByteInput in) implements ValueCursor {
  @Override
  public @Nullable String searchParts(Description type, IntFunction<@Nullable String> visitor) {
    return switch (type.kind) {
      case RECORD -> searchRecord(type, visitor);
      case LIST, MAP -> searchRounds(in.readLength(), type, visitor);
      case ENUM, UNION -> {
        int tag = type.readTag(in);
        yield tag < 0 ? null : visitor.apply(tag);
      }
      case SCALAR, PARAMETERS -> {
        skip(type);
        yield null;
      }
    };
  }

  private @Nullable String searchRecord(Description type, IntFunction<@Nullable String> visitor) {
    int outer = in.beginBlock();
    if (outer < 0) {
      return null;
    }
    String found = searchRounds(1, type, visitor);
    in.endBlock(outer);
    return found;
  }

  /** Visits all parts of a type in turn, once for each element or entry. */
  private static @Nullable String searchRounds(
      int rounds, Description type, IntFunction<@Nullable String> visitor) {
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < type.parts.size(); i++) {
        String found = visitor.apply(i);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  @Override
  public void skip(Description type) {
    type.skip(in, 0);
  }

  /** No encoded value is a prefix of another one of its type, so comparing a prefix is enough. */
  @Override
  public boolean skipIfEqual(byte[] encoded) {
    int start = in.position();
    int length = Math.min(encoded.length, in.remaining());
    in.skip(length);
    return Arrays.equals(in.array(), start, start + length, encoded, 0, encoded.length);
  }
}
