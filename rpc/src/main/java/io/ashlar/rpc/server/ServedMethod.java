package io.ashlar.rpc.server;

import io.ashlar.network.codec.Codec;
import io.ashlar.rpc.call.CallStats;
import io.ashlar.rpc.call.CallStyle;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.call.MethodSignature;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A method of a service as its server executes it. Thread-safe. */
public final class ServedMethod {
  private final String name;
  private final CallStyle style;
  private final Method method;
  private final Object handler;

  /** By the number of the codec. */
  private final @Nullable MethodFormats[] formats;

  private final CallStats stats = new CallStats();

  /** The size of a recent result. */
  int expectedSize = 32;

  public ServedMethod(MethodSignature signature, Object handler, List<Codec> codecs) {
    this.name = signature.name();
    this.style = signature.style();
    this.method = signature.method();
    this.handler = handler;
    int most = codecs.stream().mapToInt(Codec::id).max().orElse(0);
    this.formats = new @Nullable MethodFormats[most + 1];
    for (Codec codec : codecs) {
      formats[codec.id()] = MethodFormats.of(signature, codec);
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

  CallStyle style() {
    return style;
  }

  CallStats stats() {
    return stats;
  }

  /** Returns the formats of a codec, or null if the server does not accept it. */
  @Nullable MethodFormats formats(int codec) {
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
}
