package io.ashlar.rpc.call;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.rpc.RpcException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The formats of a method in one codec. Thread-safe. */
public final class MethodFormats {
  private static final Logger LOG = LoggerFactory.getLogger(MethodFormats.class);

  private final int codec;
  private final Format<@Nullable Object[]> parameters;
  private final @Nullable Format<Object> result;
  private final @Nullable Format<Object> streamed;
  private final byte[] parametersDescription;
  private final byte @Nullable [] resultDescription;
  private final List<DeclaredException> exceptions;

  private MethodFormats(MethodSignature signature, Codec codec) {
    this.codec = codec.id();
    parameters = codec.parameters(signature.parameters());
    result = signature.hasResult() ? codec.format(signature.result()) : null;
    StreamType stream = signature.parameterStream();
    streamed = stream == null ? null : codec.format(stream.element());
    parametersDescription = parameters.description();
    resultDescription = result == null ? null : result.description();
    exceptions = DeclaredException.of(signature.method(), codec);
  }

  private MethodFormats(MethodFormats original, @Nullable Format<Object> result) {
    this.codec = original.codec;
    this.parameters = original.parameters;
    this.result = result;
    this.streamed = original.streamed;
    this.parametersDescription = original.parametersDescription;
    this.resultDescription = null;
    this.exceptions = original.exceptions;
  }

  /** Returns these formats for a protocol that encodes results in its own way. */
  public MethodFormats withResult(@Nullable Format<Object> format) {
    return new MethodFormats(this, format);
  }

  /**
   * Returns the formats of a method.
   *
   * @throws IllegalArgumentException if a type cannot be encoded; names the method and the type
   */
  public static MethodFormats of(MethodSignature signature, Codec codec) {
    try {
      return new MethodFormats(signature, codec);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          signature.name() + " cannot be remote: " + e.getMessage(), e);
    }
  }

  /** Returns the number of the codec. */
  public int codec() {
    return codec;
  }

  public Format<@Nullable Object[]> parameters() {
    return parameters;
  }

  /** Returns the format of the result or of its messages, or null if there is none. */
  public @Nullable Format<Object> result() {
    return result;
  }

  /** Returns the format of the messages of a parameter that is a stream, or null. */
  public @Nullable Format<Object> streamed() {
    return streamed;
  }

  public byte[] parametersDescription() {
    return parametersDescription;
  }

  /** Returns the description of the result, or null if there is none. */
  public byte @Nullable [] resultDescription() {
    return resultDescription;
  }

  /** Returns the decoder of the results of a server with the given description. */
  public Decoder<Object> resultOf(byte @Nullable [] description) {
    if (result == null) {
      return in -> null;
    }
    if (description == null) {
      return in -> {
        throw new CodecException("the method has no result in the server's version");
      };
    }
    return Arrays.equals(description, resultDescription) ? result : result.decoderOf(description);
  }

  /** Returns the failure for an exception that the method declares, or null for any other. */
  public @Nullable Failure declaredFailureOf(Throwable thrown, String method) {
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    for (DeclaredException declared : exceptions) {
      if (cause != null && declared.type.isInstance(cause)) {
        try {
          return declared.toFailure(cause);
        } catch (IllegalAccessException | RuntimeException e) {
          LOG.error("{} cannot send its {}", method, declared.type.getName(), e);
        }
      }
    }
    return null;
  }

  /**
   * Returns the declared exception that a failure stands for, or else {@code general}. A declared
   * exception gets {@code general} as its cause, so that guards such as a circuit breaker can see
   * from its status code that the service is working.
   */
  public Throwable exceptionOf(Failure failure, RpcException general) {
    byte[] detail = failure.detail();
    for (DeclaredException declared : exceptions) {
      if (detail != null && declared.detailType().equals(failure.detailType())) {
        try {
          return withCause(declared.create(detail, general), general);
        } catch (ReflectiveOperationException | RuntimeException e) {
          LOG.warn("cannot create the {} of the server", declared.type.getName(), e);
        }
      }
    }
    return general;
  }

  private static Throwable withCause(Throwable thrown, Throwable cause) {
    try {
      return thrown.initCause(cause);
    } catch (IllegalStateException constructorHasSetOne) {
      return thrown;
    }
  }
}
