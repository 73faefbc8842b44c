package io.ashlar.rpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.codec.CompactCodec;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@SuppressWarnings("serial")
class DeclaredExceptionTest {
  static final class DeclinedException extends Exception {
    final String code;

    DeclinedException(String message) {
      this(message, "none");
    }

    DeclinedException(String message, String code) {
      super(message);
      this.code = code;
    }
  }

  static final class NoUserException extends Exception {
    NoUserException(String id) {
      super("no user " + id + " exists");
    }
  }

  interface Payments {
    void pay() throws DeclinedException, NoUserException;
  }

  static List<Exception> exceptions() {
    return List.of(new DeclinedException("declined", "E42"), new NoUserException("7"));
  }

  @ParameterizedTest
  @MethodSource("exceptions")
  void messageArrivesUnchanged(Exception sent) throws ReflectiveOperationException {
    DeclaredException declared =
        DeclaredException.of(Payments.class.getMethod("pay"), CompactCodec.ofDefaults()).stream()
            .filter(each -> each.type.isInstance(sent))
            .findFirst()
            .orElseThrow();

    assertThat(declared.create(declared.toFailure(sent).detail())).hasMessage(sent.getMessage());
  }
}
