package io.ashlar.loadbalancer.proxy.message;

import io.netty.handler.codec.DateFormatter;
import java.util.Date;

/** The value of the {@code Date} header, which is formatted once in each second. Thread-safe. */
public final class HttpDate {
  private record Formatted(long second, String text) {}

  private static volatile Formatted latest = new Formatted(-1, "");

  private HttpDate() {}

  /** Returns the current time, such as {@code Sun, 06 Nov 1994 08:49:37 GMT}. */
  @SuppressWarnings("JavaUtilDate") // Netty's formatter takes nothing else
  public static String now() {
    long millis = System.currentTimeMillis();
    Formatted date = latest;
    if (date.second != millis / 1_000) {
      date = new Formatted(millis / 1_000, DateFormatter.format(new Date(millis)));
      latest = date;
    }
    return date.text;
  }
}
