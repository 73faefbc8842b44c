package io.ashlar.network.bytes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class Wtf8Test {
  private static final char[] ALPHABET = {
    'a', '?', 0xE9, 0xD7FF, 0xD800, 0xD83D, 0xDBFF, 0xDC00, 0xDE00, 0xDFFF, 0xE000, 0xFFFD
  };

  @Test
  void everyShortStringIsReadBackUnchangedAndValidOnesKeepTheirBytes() {
    for (char first : ALPHABET) {
      for (char second : ALPHABET) {
        for (char third : ALPHABET) {
          check(new String(new char[] {first, second, third}));
        }
      }
    }
  }

  private static void check(String text) {
    ByteOutput out = new ByteOutput(1).keepUnpairedSurrogates();
    out.writeExactText(text);

    ByteInput in = new ByteInput(out.array(), 0, out.size()).keepUnpairedSurrogates();

    assertThat(in.readText()).isEqualTo(text);
    if (UTF_8.newEncoder().canEncode(text)) {
      assertThat(Wtf8.encode(text)).isEqualTo(text.getBytes(UTF_8));
    }
  }

  @Test
  void halfOfAPairTakesThreeBytes() {
    assertThat(Wtf8.encode(String.valueOf((char) 0xD83D))).containsExactly(0xED, 0xA0, 0xBD);
  }
}
