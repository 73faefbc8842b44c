package io.ashlar.network.bytes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lengths lie on both sides of a word of eight bytes, and of the limit for short text. */
class Utf8Test {
  @ParameterizedTest
  @ValueSource(strings = {"a", "?", "é", "語", "😀"})
  void halfOfASurrogatePairIsFoundAtEveryPosition(String filler) {
    for (int length = 0; length < 75; length++) {
      for (int before = 0; before <= length; before++) {
        String text = filler.repeat(before) + '\uD83D' + filler.repeat(length - before);

        assertThatThrownBy(() -> new ByteOutput(1).writeExactText(text))
            .isInstanceOf(CodecException.class)
            .hasMessageContaining("at index %d,", before * filler.length());
        ByteOutput out = new ByteOutput(1).keepUnpairedSurrogates();
        out.writeExactText(text);
        assertThat(new ByteInput(out.array(), 0, out.size()).keepUnpairedSurrogates().readText())
            .isEqualTo(text);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "?", "é?", "語", "😀?"})
  void validTextIsWrittenAsTheJdkEncodesIt(String filler) {
    for (int length = 0; length < 140; length++) {
      ByteOutput expected = new ByteOutput(1);
      expected.writeArray(filler.repeat(length).getBytes(UTF_8));
      ByteOutput out = new ByteOutput(1);

      out.writeExactText(filler.repeat(length));

      assertThat(out.toByteArray()).isEqualTo(expected.toByteArray());
    }
  }
}
