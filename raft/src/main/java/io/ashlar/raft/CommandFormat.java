package io.ashlar.raft;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.LossCheck;
import io.ashlar.raft.engine.CommandSchema;
import io.ashlar.raft.wire.Fields;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of commands. Unlike a query or a result, a command must not be decoded with a part
 * missing, because the members would come to differ. Thread-safe.
 */
final class CommandFormat<C> implements CommandSchema {
  private static final int MAX_CHECKS = 64;

  private record Versions(ByteBuffer writer, ByteBuffer reader) {}

  private final Format<C> format;
  private final byte[] description;
  private final DescribedFormat<C> described;
  private final Map<Versions, LossCheck> checks = new ConcurrentHashMap<>();

  CommandFormat(Format<C> format) {
    this.format = format;
    this.description = format.descriptionWithDefaults();
    this.described = new DescribedFormat<>(format, description);
  }

  byte[] encode(C command) {
    return described.encode(command);
  }

  /** Decodes a command, or throws a {@link CodecException} if this release lacks a part of it. */
  C decode(byte[] command) {
    ByteInput in = Fields.input(command);
    byte[] writer = Fields.array(in);
    String part = Arrays.equals(writer, description) ? null : partUnknownTo(description, command);
    if (part != null) {
      throw new CodecException(
          "the command uses " + LossCheck.explain(part) + ", if it is a field");
    }
    return described.decode(writer, in);
  }

  @Override
  public byte[] description() {
    return description;
  }

  @Override
  public @Nullable String partUnknownTo(byte[] reader, byte[] command) {
    ByteInput in = Fields.input(command);
    byte[] writer = Fields.array(in);
    if (checks.size() > MAX_CHECKS) {
      checks.clear();
    }
    return checks
        .computeIfAbsent(
            new Versions(ByteBuffer.wrap(writer), ByteBuffer.wrap(reader)),
            _ -> LossCheck.ofReplicated(format, writer, reader))
        .lostPart(in);
  }
}
