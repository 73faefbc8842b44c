package io.ashlar.storage.lsm.entry;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Formats bytes for display: as text if they are printable ASCII, otherwise in hexadecimal. */
public final class Printable {
  private static final int MAX_SHOWN_BYTES = 64;

  private Printable() {}

  public static String text(byte[] bytes) {
    return text(bytes, 0, bytes.length);
  }

  public static String text(byte[] bytes, int offset, int length) {
    int shown = Math.min(length, MAX_SHOWN_BYTES);
    boolean printable = true;
    for (int i = offset; i < offset + shown; i++) {
      printable &= bytes[i] >= ' ' && bytes[i] <= '~';
    }
    String text =
        printable
            ? '"' + new String(bytes, offset, shown, StandardCharsets.US_ASCII) + '"'
            : "0x" + HexFormat.of().formatHex(bytes, offset, offset + shown);
    return length == shown ? text : text + "... (" + length + " bytes)";
  }
}
