package io.ashlar.rpc;

import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.call.MethodSignature;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.MetadataFormat;
import io.ashlar.rpc.wire.Preface;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Builds the bytes of a client that need not follow the rules. */
public final class Frames {
  public static final int FRAGMENT = FrameLayout.FRAGMENT;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final List<String> methods = new ArrayList<>();
  private int stream;

  /** Begins with the preface and the methods of a service. */
  public Frames(Class<?> service) {
    out.writeBytes(Preface.of(4 << 20, 1).encode());
    for (MethodSignature method : MethodSignature.of(service)) {
      ByteOutput body = new ByteOutput(64);
      body.writeVarint(methods.size());
      body.writeText(method.name());
      body.writeArray(MethodFormats.of(method, CompactCodec.ofDefaults()).parametersDescription());
      body.writeByte(method.shape());
      frame(FrameLayout.METHOD, 0, body.toByteArray());
      methods.add(method.method().getName());
    }
  }

  /**
   * Adds a request with a deadline of a day.
   *
   * @param announcedBytes the size of the pieces that are said to follow
   */
  public Frames request(String method, String token, byte[] arguments, int announcedBytes) {
    ByteOutput body = new ByteOutput(64);
    if (announcedBytes > 0) {
      body.writeInt(announcedBytes);
    }
    body.writeVarint(methods.indexOf(method));
    body.writeVarint(TimeUnit.DAYS.toMicros(1));
    new MetadataFormat().write(Metadata.empty().with("authorization", "Bearer " + token), body);
    body.writeBytes(arguments, 0, arguments.length);
    stream++;
    return frame(
        FrameLayout.REQUEST,
        FrameLayout.METADATA | (announcedBytes > 0 ? FrameLayout.MORE | FrameLayout.SIZED : 0),
        body.toByteArray());
  }

  /** Adds a complete request, in as many frames as it needs. */
  public Frames request(String method, String token, byte[] arguments) {
    int first = Math.min(arguments.length, FRAGMENT / 2);
    request(method, token, Arrays.copyOf(arguments, first), arguments.length - first);
    for (int from = first; from < arguments.length; from += FRAGMENT) {
      int end = Math.min(from + FRAGMENT, arguments.length);
      frame(
          FrameLayout.DATA,
          end < arguments.length ? FrameLayout.MORE : 0,
          Arrays.copyOfRange(arguments, from, end));
    }
    return this;
  }

  /** Announces a method that the service does not have. */
  public Frames unknownMethod(String name) {
    ByteOutput body = new ByteOutput(64);
    body.writeVarint(methods.size());
    body.writeText(name);
    methods.add(name);
    return frame(FrameLayout.METHOD, 0, body.toByteArray());
  }

  public Frames dropLast(int count) {
    byte[] all = out.toByteArray();
    out.reset();
    out.write(all, 0, all.length - count);
    return this;
  }

  /** Adds a frame for the latest request. */
  public Frames frame(int type, int flags, byte... body) {
    byte[] header = new byte[FrameLayout.HEADER_SIZE];
    FrameLayout.writeHeader(header, body.length, type, flags, 1, stream);
    out.writeBytes(header);
    out.writeBytes(body);
    return this;
  }

  public Frames repeat(int times, Consumer<Frames> step) {
    for (int i = 0; i < times; i++) {
      step.accept(this);
    }
    return this;
  }

  public byte[] toBytes() {
    return out.toByteArray();
  }
}
