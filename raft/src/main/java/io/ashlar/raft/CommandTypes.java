package io.ashlar.raft;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import io.ashlar.raft.wire.Fields;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The Java types of the commands and results of a {@link TypedStateMachine}. Queries have {@link
 * QueryTypes}.
 *
 * <p>Each encoded command and result includes a description of its type, so that another release of
 * the application can match fields and enum constants by name. The overhead is roughly the total
 * length of those names. Thread-safe.
 *
 * @param <C> the type of commands, usually a sealed interface of records
 * @param <R> the type of results
 */
public final class CommandTypes<C, R> {
  /** Null if the application has supplied a format. */
  final @Nullable Class<C> commandClass;

  final CommandFormat<C> commands;
  private final DescribedFormat<R> results;

  private CommandTypes(@Nullable Class<C> commandClass, Format<C> commands, Format<R> results) {
    this.commandClass = commandClass;
    this.commands = new CommandFormat<>(commands);
    this.results = new DescribedFormat<>(results);
  }

  /**
   * {@return types that the {@link CompactCodec} encodes}
   *
   * @param commands the class of commands
   * @param results the class of results
   * @param <C> the type of commands
   * @param <R> the type of results
   * @throws IllegalArgumentException if a class cannot be encoded
   */
  public static <C, R> CommandTypes<C, R> of(Class<C> commands, Class<R> results) {
    Codec codec = CompactCodec.ofDefaults();
    return new CommandTypes<>(commands, codec.format(commands), codec.format(results));
  }

  /**
   * {@return types in the formats of any {@link Codec}}
   *
   * @param commands the format of commands
   * @param results the format of results
   * @param <C> the type of commands
   * @param <R> the type of results
   */
  public static <C, R> CommandTypes<C, R> of(Format<C> commands, Format<R> results) {
    return new CommandTypes<>(null, commands, results);
  }

  /**
   * {@return the bytes of a command, for example for a simulation}
   *
   * @param command the command
   */
  public byte[] encodeCommand(C command) {
    return commands.encode(Objects.requireNonNull(command, "command"));
  }

  C decodeCommand(byte[] bytes) {
    return commands.decode(bytes);
  }

  /**
   * Encodes the result of a command that was applied. If the codec rejects it, the reason takes its
   * place, because an exception would stop every member, and again after every restart.
   */
  byte[] encodeResultOrReason(R result) {
    try {
      return results.encode(result);
    } catch (RuntimeException e) {
      ByteOutput out = new ByteOutput(256);
      out.writeArray(null); // in place of the description
      out.writeText(e.toString());
      return out.toByteArray();
    }
  }

  R decodeResult(byte[] bytes) {
    ByteInput in = Fields.input(bytes);
    byte[] description = in.readArray();
    if (description == null) {
      throw new UnknownOutcomeException(
          "the command was applied once, but its result cannot be encoded: " + in.readText());
    }
    return results.decode(description, in);
  }
}
