package io.ashlar.loadbalancer.proxy.upstream;

import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tracks how much a server tolerates on one HTTP/2 connection before it treats the proxy as an
 * attacker. Servers do not announce these limits, and they close the whole connection when one is
 * exceeded, with the requests of all clients on it. So the proxy stays below the defaults of common
 * servers. Confined to the event loop.
 */
final class ServerTolerance {
  /** nginx announces no limit for headers, but closes the connection if one field is larger. */
  static final int SAFE_HEADER_BYTES = 8 << 10;

  /**
   * Netty allows 200 resets in 30 seconds. Any open stream may still be reset, so this limits the
   * sum of recent resets and open streams.
   */
  private static final int MAX_RESETS = 128;

  private static final long RESET_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** nginx reports a flood after about four million frames with a single byte of data. */
  private static final int MAX_TINY_FRAMES = 1_000_000;

  private final Deque<Long> resetTimes = new ArrayDeque<>();
  private int tinyFrames;
  private boolean mayPing = true;

  /** Drops the resets that are too old for the server to count. */
  void dropExpiredResets(long now) {
    while (!resetTimes.isEmpty() && now - resetTimes.getFirst() > RESET_PERIOD_NANOS) {
      resetTimes.removeFirst();
    }
  }

  /**
   * Returns whether another stream would be tolerated even if all streams were then reset. Expired
   * resets count until {@link #dropExpiredResets} is called.
   */
  boolean allowsStream(int openStreams) {
    return resetTimes.size() + openStreams < MAX_RESETS && tinyFrames < MAX_TINY_FRAMES / 2;
  }

  /** Returns whether so few streams would be allowed that a new connection is more useful. */
  boolean isWornOut() {
    return resetTimes.size() >= MAX_RESETS * 3 / 4;
  }

  void onReset(long now) {
    resetTimes.addLast(now);
  }

  /**
   * Counts a frame with a single byte of data, and returns whether it may be sent. Once the
   * connection has reached its limit, only streams that have sent many such frames are refused.
   */
  boolean tryTinyFrame(int tinyFramesOfStream) {
    return ++tinyFrames < MAX_TINY_FRAMES || tinyFramesOfStream < MAX_TINY_FRAMES / MAX_RESETS;
  }

  /**
   * Returns whether a ping may be sent now, and records it. A gRPC server treats two pings as abuse
   * unless it has sent headers or data in between.
   */
  boolean tryPing() {
    boolean allowed = mayPing;
    mayPing = false;
    return allowed;
  }

  void onResponseFrame() {
    mayPing = true;
  }

  /**
   * Returns whether a binary field is not valid Base64. gRPC-Java decodes fields whose names end in
   * {@code -bin} within HPACK, where any error is fatal.
   */
  static boolean hasInvalidBinaryField(Http2Headers block) {
    try {
      for (Map.Entry<CharSequence, CharSequence> field : block) {
        if (AsciiString.of(field.getKey()).endsWith("-bin")) {
          for (String part : field.getValue().toString().split(",", -1)) {
            Base64.getDecoder().decode(part);
          }
        }
      }
      return false;
    } catch (IllegalArgumentException e) {
      return true;
    }
  }
}
