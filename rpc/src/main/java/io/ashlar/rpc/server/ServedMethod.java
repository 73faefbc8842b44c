package io.ashlar.rpc.server;

import io.ashlar.network.codec.Codec;
import io.ashlar.rpc.call.CallStats;
import io.ashlar.rpc.call.HiddenFields;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.call.MethodSignature;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A method of a service as its server executes it. Thread-safe. */
public final class ServedMethod {
  private final String name;
  private final MethodSignature signature;
  private final boolean isAsync;
  private final Method method;
  private final Object handler;

  /** The calls with streams that are open. */
  final AtomicInteger openStreams = new AtomicInteger();

  /** The method's formats, indexed by codec id. Null for a codec that is not accepted. */
  private final @Nullable MethodFormats[] formats;

  /** Why the method is not offered in some codecs of the server. */
  private final Map<Integer, IllegalArgumentException> problems = new HashMap<>();

  private final CallStats stats = new CallStats();

  /** The size of a recent result. Any thread may change it: a wrong one only costs a copy. */
  int expectedSize = 32;

  public ServedMethod(MethodSignature signature, Object handler, List<Codec> codecs) {
    this.name = signature.name();
    this.signature = signature;
    this.isAsync = signature.isAsync();
    this.method = signature.method();
    this.handler = handler;

    int maxId = codecs.stream().mapToInt(Codec::id).max().orElse(0);
    this.formats = new @Nullable MethodFormats[maxId + 1];
    for (Codec codec : codecs) {
      try {
        MethodFormats offered = MethodFormats.of(signature, codec);
        HiddenFields.requireNone(signature, codec);
        formats[codec.id()] = offered;
      } catch (IllegalArgumentException e) {
        problems.put(codec.id(), e);
      }
    }
    if (Arrays.stream(formats).allMatch(Objects::isNull)) {
      throw problems.values().iterator().next();
    }
    try {
      method.setAccessible(true);
    } catch (InaccessibleObjectException e) {
      String owner = method.getDeclaringClass().getPackageName();
      throw new IllegalArgumentException(
          name + " cannot be called; its module must open " + owner + " to io.ashlar.rpc", e);
    }
  }

  public String name() {
    return name;
  }

  public MethodSignature signature() {
    return signature;
  }

  boolean isAsync() {
    return isAsync;
  }

  Method javaMethod() {
    return method;
  }

  CallStats stats() {
    return stats;
  }

  /** Returns the formats of a codec, or null if the server does not accept it. */
  public @Nullable MethodFormats formats(int codec) {
    return codec < formats.length ? formats[codec] : null;
  }

  /** Calls the handler and throws what it throws. */
  @Nullable Object invoke(@Nullable Object[] arguments) throws Exception {
    try {
      return method.invoke(handler, arguments);
    } catch (InvocationTargetException e) {
      Throwable cause = e.getCause();
      if (cause instanceof Exception exception) {
        throw exception;
      }
      if (cause instanceof Error error) {
        throw error;
      }
      throw e;
    }
  }

  /** Returns why there are no formats in a codec. */
  String problemOf(int codec) {
    IllegalArgumentException problem = problems.get(codec);
    return "codec="
        + codec
        + " is not accepted"
        + (problem == null ? "" : ": " + problem.getMessage());
  }
}
