package io.ashlar.rpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.codec.CompactCodec;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.util.List;
import org.junit.jupiter.api.Test;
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

  static final class NoCardException extends Exception {
    NoCardException(String id) {
      super("no card " + id + "; register " + id + " first");
    }
  }

  static final class ExpiredException extends Exception {
    ExpiredException() {}

    ExpiredException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  static final class BusinessException extends Exception {
    final int code;

    BusinessException(int code, String message) {
      super(message);
      this.code = code;
    }
  }

  /** Two strings, of which the first must be a valid code, and a cause. */
  static final class GatewayException extends Exception {
    final String code;
    final long amount;

    GatewayException(long amount, String code, String message, Throwable cause) {
      super(message, cause);
      this.code = Integer.valueOf(code).toString();
      this.amount = amount;
    }
  }

  /** Its parameters have another order than its fields. */
  static final class MailException extends Exception {
    final String address;
    final String name;

    MailException(String name, String address) {
      super("cannot reach " + name + " at " + address.substring(address.indexOf('@')));
      this.name = name;
      this.address = address;
    }
  }

  interface Payments {
    void pay()
        throws DeclinedException,
            NoUserException,
            NoCardException,
            ExpiredException,
            BusinessException,
            MailException,
            GatewayException;
  }

  static List<Exception> exceptions() {
    return List.of(
        new DeclinedException("declined", "E42"),
        new BusinessException(409, "sold out"),
        new GatewayException(5, "502", "bad gateway", null),
        new MailException("Ann", "ann@example.com"),
        new NoUserException("7"),
        new NoCardException("7"),
        new ExpiredException("expired", null));
  }

  @ParameterizedTest
  @MethodSource("exceptions")
  void messageAndFieldsArriveUnchanged(Exception sent) throws ReflectiveOperationException {
    DeclaredException declared =
        DeclaredException.of(Payments.class.getMethod("pay"), CompactCodec.ofDefaults()).stream()
            .filter(each -> each.type.isInstance(sent))
            .findFirst()
            .orElseThrow();

    Throwable arrived = declared.create(declared.toFailure(sent).detail(), new Exception());

    assertThat(arrived).hasMessage(sent.getMessage());
    for (Field field : sent.getClass().getDeclaredFields()) {
      assertThat(field.get(arrived)).isEqualTo(field.get(sent));
    }
  }

  static final class TimeoutException extends Exception {}

  interface Ambiguous {
    void pay() throws TimeoutException, java.util.concurrent.TimeoutException;
  }

  /** The wire carries only the simple name, so one exception would arrive as the other. */
  @Test
  void exceptionsWithTheSameSimpleNameAreRejected() {
    assertThatThrownBy(
            () -> DeclaredException.of(Ambiguous.class.getMethod("pay"), CompactCodec.ofDefaults()))
        .hasMessageContaining("same simple name");
  }

  abstract static class PaymentException extends Exception {}

  interface Vague {
    void pay() throws PaymentException;
  }

  /** If it were accepted, it would arrive as an RpcException that no catch block expects. */
  @Test
  void abstractExceptionIsRejected() {
    assertThatThrownBy(
            () -> DeclaredException.of(Vague.class.getMethod("pay"), CompactCodec.ofDefaults()))
        .hasMessageContaining("declare its concrete subclasses");
  }

  /**
   * Newer JDKs warn when reflection writes a final field (JEP 500). Every JDK refuses that for a
   * hidden class, so this one stands in.
   */
  @Test
  void finalFieldThatTheConstructorHasSetIsNotWrittenAgain() throws Exception {
    Class<?> hidden;
    try (InputStream bytes = getClass().getResourceAsStream("SoldOutException.class")) {
      hidden = MethodHandles.lookup().defineHiddenClass(bytes.readAllBytes(), true).lookupClass();
    }
    Failure sent =
        new DeclaredException(SoldOutException.class, CompactCodec.ofDefaults())
            .toFailure(new SoldOutException("tea", 1_000));

    Throwable received =
        new DeclaredException(hidden, CompactCodec.ofDefaults())
            .create(sent.detail(), new IllegalStateException());

    assertThat(received).isInstanceOf(hidden).hasMessage("1000 times tea");
  }
}
