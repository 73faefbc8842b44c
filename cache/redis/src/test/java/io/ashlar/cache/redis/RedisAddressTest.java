package io.ashlar.cache.redis;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedisAddressTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"redis://:hunter2 x@host", "redis://ann:x/hunter2@host", "hunter2:x@host"})
  void errorInAnAddressDoesNotQuoteItsPassword(String address) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RedisStore.builder(address))
        .withMessageContaining("percent-encoded")
        .withMessageNotContaining("hunter2")
        .withNoCause();
  }
}
