package example;

// snippet: catalog
import io.ashlar.spring.Guarded;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.stereotype.Service;
import org.springframework.web.client.RestClient;

@Service
public class Catalog {
  private final RestClient prices;

  Catalog(RestClient.Builder builder) {
    prices = builder.baseUrl("lb://prices").build();
  }

  @Cacheable(cacheNames = "prices", sync = true)
  public String price(String item) {
    return prices.get().uri("/{item}", item).retrieve().body(String.class);
  }

  @Guarded(value = "search", key = "#user")
  public String search(String user) {
    return "tea";
  }
}
// end
