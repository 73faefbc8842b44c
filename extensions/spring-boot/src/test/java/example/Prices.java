package example;

// snippet: program
import io.ashlar.spring.Guarded;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.stereotype.Service;

@SpringBootApplication
@EnableCaching
public class Prices {
  @Service
  public static class Supplier {
    private final AtomicInteger calls = new AtomicInteger();

    @Guarded(value = "supplier", idempotent = true)
    @Cacheable("quotes")
    public String quote(String item) {
      if (calls.incrementAndGet() == 1) {
        throw new IllegalStateException("The supplier is busy");
      }
      return item + " costs 3, says call " + calls;
    }
  }

  public static void main(String[] args) {
    try (var context = SpringApplication.run(Prices.class, args)) {
      Supplier supplier = context.getBean(Supplier.class);
      supplier.quote("tea"); // The first call fails, and is retried.
      System.out.println(supplier.quote("tea")); // tea costs 3, says call 2
    }
  }
}
// end
