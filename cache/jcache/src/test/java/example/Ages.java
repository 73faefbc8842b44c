package example;

// snippet: complete program
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;

class Ages {
  public static void main(String[] arguments) {
    var configuration = new MutableConfiguration<String, Integer>();
    configuration.setExpiryPolicyFactory(CreatedExpiryPolicy.factoryOf(Duration.FIVE_MINUTES));
    try (CacheManager manager = Caching.getCachingProvider().getCacheManager()) {
      Cache<String, Integer> ages = manager.createCache("ages", configuration);
      ages.put("Ann", 30);
      System.out.println(ages.get("Ann")); // 30
    }
  }
}
// end
