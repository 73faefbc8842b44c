package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.annotation.JsonIgnore;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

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
    Logger logger = (Logger) LoggerFactory.getLogger(JsonIgnoreWarning.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);

    CompactCodec.ofDefaults().format(Session.class);
    JsonCodec.ofDefaults().format(Login.class);
    logger.detachAppender(log);

    assertThat(log.list)
        .map(ILoggingEvent::getFormattedMessage)
        .satisfiesExactly(
            line -> assertThat(line).contains("[password]", "Login", "JacksonCodec"),
            line -> assertThat(line).contains("[apiKey]", "Customer"));
  }
}
