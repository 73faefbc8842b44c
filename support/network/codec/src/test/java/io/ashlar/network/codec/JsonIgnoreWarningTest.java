package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.ashlar.conventions.LogCapture;
import org.junit.jupiter.api.Test;

class JsonIgnoreWarningTest {
  record Login(String name, @JsonIgnore String password) {}

  static class Account {
    private String apiKey;
    @JsonIgnore transient String hidden;

    @JsonIgnore
    public String getApiKey() {
      return apiKey;
    }
  }

  static class Customer extends Account {}

  record Session(Login login, Customer customer) {}

  @Test
  void warnsOnceForEachTypeWhoseIgnoredFieldIsEncoded() {
    try (LogCapture log = LogCapture.of(JsonIgnoreWarning.class)) {
      CompactCodec.ofDefaults().format(Session.class);
      JsonCodec.ofDefaults().format(Login.class);

      assertThat(log.messages())
          .satisfiesExactly(
              line -> assertThat(line).contains("[password]", "Login", "JacksonCodec"),
              line -> assertThat(line).contains("[apiKey]", "Customer"));
    }
  }
}
