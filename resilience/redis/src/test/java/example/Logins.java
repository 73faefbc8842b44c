package example;

// snippet: program
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.redis.RedisLimiter;
import io.lettuce.core.RedisClient;
import java.time.Duration;

class Logins {
  public static void main(String[] arguments) {
    try (RedisClient redis = RedisClient.create(arguments[0])) { // redis://localhost:6379
      Limit limit = Limit.slidingLog(Rate.of(3, Duration.ofHours(1)));
      RedisLimiter logins =
          RedisLimiter.builder(redis.connect().async(), "logins", limit)
              .maxWait(Duration.ofSeconds(5)) // for Redis
              .rejectWhileUnavailable() // or degraded, with a local share
              .build();
      for (int attempt = 1; attempt <= 4; attempt++) {
        System.out.println(logins.tryAcquire("ann") ? "allowed" : "rejected");
      }
    }
  }
}
// end
