package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.conventions.LogCapture;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.Outcome;
import io.ashlar.rpc.Resources.Task;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How the exceptions of a handler reach its caller. */
@Timeout(60)
@SuppressWarnings("serial")
@Tag("long")
class ExceptionTest {
  @RegisterExtension final Resources resources = new Resources();

  static class SoldOut extends Exception {
    final int left;

    SoldOut(int left) {
      super("only " + left + " left");
      this.left = left;
    }
  }

  static final class Closed extends IOException {
    Closed(String message) {
      super(message, null);
    }
  }

  static final class Locked extends RuntimeException {
    final List<String> owners;

    Locked(String message, List<String> owners) {
      super(message);
      this.owners = owners;
    }
  }

  interface Shop {
    void buy(String item) throws IOException, SoldOut, Closed, Locked;

    CompletableFuture<String> order() throws SoldOut;
  }

  @Test
  void declaredExceptionsArriveAsThemselvesAndDoNotCountAgainstTheService() throws Exception {
    Shop handler =
        new Shop() {
          @Override
          public void buy(String item) throws IOException, SoldOut {
            switch (item) {
              case "tea" -> throw new SoldOut(2);
              case "rum" -> throw new Closed("until noon");
              case "gin" -> throw new Locked("in use", List.of("ada"));
              default -> throw new ConnectException("refused");
            }
          }

          @Override
          public CompletableFuture<String> order() {
            return CompletableFuture.<String>failedFuture(new SoldOut(1)).thenApply(same -> same);
          }
        };
    RpcServer server = resources.serve(RpcServer.builder().service(Shop.class, handler));

    for (RpcClientBuilder builder : List.of(patient(), patient().interceptor(call -> {}))) {
      Shop shop = resources.connect(server, builder).service(Shop.class);
      assertThatThrownBy(() -> shop.buy("tea"))
          .isInstanceOfSatisfying(SoldOut.class, e -> assertThat(e.left).isEqualTo(2))
          .hasMessage("only 2 left");
      assertThatThrownBy(() -> shop.buy("rum")).isInstanceOf(Closed.class).hasMessage("until noon");
      assertThatThrownBy(() -> shop.buy("gin"))
          .isInstanceOfSatisfying(Locked.class, e -> assertThat(e.owners).containsExactly("ada"))
          .hasMessage("in use");
      assertThatThrownBy(() -> shop.buy("ale")).isExactlyInstanceOf(IOException.class);
      assertThatThrownBy(shop.order()::join).hasCauseInstanceOf(SoldOut.class);
      assertThat(Outcome.of(catchThrowable(() -> shop.buy("tea")))).isEqualTo(Outcome.NONE);
    }
  }

  static final class Odd extends Exception {
    Odd(long code) {}
  }

  interface Unfit {
    void run() throws Odd;
  }

  @Test
  void exceptionThatCannotBeCreatedIsRejectedAtTheStart() {
    assertThatThrownBy(RpcServer.builder().service(Unfit.class, () -> {})::build)
        .hasMessageContaining("Odd needs a constructor");
  }

  @Test
  void statusSurvivesAWrapperAndOtherCausesAreLoggedButEjectNoServer() {
    Deque<RuntimeException> failures =
        new ArrayDeque<>(
            List.of(
                new RuntimeException(new RpcException(StatusCode.NOT_FOUND, "no user")),
                new RuntimeException(new TimeoutException("database")),
                new RuntimeException(new RejectedExecutionException()),
                new DeadlineExceededException("guard"),
                new IllegalStateException()));
    RpcClient client =
        resources.connect(
            resources.serve(() -> {
              throw failures.remove();
            }),
            patient().retry(retry -> retry.maxAttempts(1)));
    LogCapture log = LogCapture.of("io.ashlar.rpc.server").quiet();
    try (log) {
      assertThat(
              Stream.generate(
                      () -> ((RpcException) catchThrowable(client.service(Task.class)::run)).code())
                  .limit(5))
          .containsExactly(
              StatusCode.NOT_FOUND,
              StatusCode.DEADLINE_EXCEEDED,
              StatusCode.RESOURCE_EXHAUSTED,
              StatusCode.DEADLINE_EXCEEDED,
              StatusCode.UNKNOWN);
    }

    assertThat(log.events()).hasSize(4);
    assertThat(log.events().get(0).getThrowableProxy().getCause().getMessage())
        .isEqualTo("database");
    assertThat(client.engine().balancer().snapshot().member(0).totals().failed()).isEqualTo(3);
  }
}
