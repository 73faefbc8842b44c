package io.ashlar.examples.simulators.trace;

import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/**
 * The format of memory traces: {@code op 0xaddress n}. The address is the key. The operation (load
 * or store) and the third field (the number of instructions since the previous access) are ignored.
 */
record AddressText() implements TextFormat {
  static final Pattern LINE = Pattern.compile("[a-zA-Z]\\s+0x([0-9a-fA-F]{1,16})\\s+[0-9]+");

  @Override
  public String shape() {
    return "\"op 0xaddress n\": a letter, a hexadecimal address and a number";
  }

  @Override
  public void parse(String line, LongConsumer request) {
    var matcher = LINE.matcher(line);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("line=" + line);
    }
    request.accept(Long.parseUnsignedLong(matcher.group(1), 16));
  }
}
