package io.ashlar.resilience.examples;

// snippet: stock-program
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Retry;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

class Stock {
  public static void main(String[] arguments) throws IOException {
    Pipeline pipeline =
        Pipeline.builder()
            .retry(Retry.ofDefaults("stock"))
            .breaker(CircuitBreaker.ofDefaults("stock"))
            .build();
    AtomicInteger attempts = new AtomicInteger();
    int left = pipeline.call(() -> query(attempts.incrementAndGet()));
    System.out.println(left + " left, " + attempts + " attempts"); // 7 left, 2 attempts
  }

  static int query(int attempt) throws IOException {
    if (attempt == 1) {
      throw new IOException("connection reset");
    }
    return 7;
  }
}
// end
