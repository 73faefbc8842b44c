package io.ashlar.cache.jcache;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.clock.DurationSyntax;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.AccessedExpiryPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManagerConfigurationTest {
  private final AshlarCachingProvider provider = new AshlarCachingProvider();
  @TempDir Path folder;

  private URI fileWith(String text) throws IOException {
    return Files.writeString(folder.resolve("caches.conf"), text).toUri();
  }

  private static ManagerConfiguration read(URI uri, Properties properties) {
    return new ManagerConfiguration(
        uri, ManagerConfigurationTest.class.getClassLoader(), properties);
  }

  @Test
  void settingsOfACacheOverrideTheDefaultsAndPropertiesOverrideTheFile() throws IOException {
    URI file =
        fileWith(
            """
            ashlar.maximumSize=5
            ashlar.expireAfterWrite=10m
            ashlar.cache.com.example.Owner.maximumSize=none
            ashlar.cache.com.example.Owner.expireAfterAccess=30s
            """);
    Properties properties = new Properties();
    properties.put("ashlar.maximumSize", 7);
    properties.put("another.setting", "is ignored");

    ManagerConfiguration configuration = read(file, properties);

    assertThat(configuration.limitsOf("com.example.Owner"))
        .isEqualTo(new CacheLimits(Long.MAX_VALUE, Duration.ofMinutes(10), Duration.ofSeconds(30)));
    assertThat(configuration.limitsOf("pets"))
        .isEqualTo(new CacheLimits(7, Duration.ofMinutes(10), null));
    assertThat(configuration.limitsOf("default-update-timestamps-region"))
        .isEqualTo(new CacheLimits(Long.MAX_VALUE, null, null));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "classpath:caches.properties",
        "classpath:/caches.properties",
        "caches.properties"
      })
  void readsAResource(URI uri) {
    assertThat(read(uri, new Properties()).limitsOf("owners").maximumSize()).isEqualTo(100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ashlar.expireAfterWrite=1ms", "ashlar.expireAfterAccess=1ms"})
  void entriesExpire(String setting) throws IOException {
    try (CacheManager manager = provider.getCacheManager(fileWith(setting), null)) {
      Cache<Object, Object> cache = manager.createCache("pets", new MutableConfiguration<>());

      cache.put(1, "Rex");

      eventually(() -> assertThat(cache.containsKey(1)).isFalse());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ashlar.maxSize=100, unknown key ashlar.maxSize in file:",
    "maximumSize=100, unknown key maximumSize",
    "ashlar.maximumSize=-1, must be a number of entries",
    "ashlar.cache.pets.expireAfterWrite=10, must be a time such as",
    "ashlar.expireAfterAccess=0s, must be a time such as"
  })
  void rejectsAMistake(String setting, String message) throws IOException {
    URI file = fileWith(setting);

    assertThatThrownBy(() -> provider.getCacheManager(file, null))
        .isInstanceOf(CacheException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"file:/missing/caches.xml", "classpath:missing", "missing.properties"})
  void rejectsAMissingFile(URI uri) {
    assertThatThrownBy(() -> provider.getCacheManager(uri, null))
        .isInstanceOf(CacheException.class)
        .hasMessageStartingWith("cannot read the cache configuration " + uri);
  }

  /** Otherwise a popular entry would never expire. */
  @Test
  void readsUnderAnAccessPolicyDoNotExtendExpireAfterWrite() throws IOException {
    try (CacheManager manager =
        provider.getCacheManager(fileWith("ashlar.expireAfterWrite=500ms"), null)) {
      Cache<Object, Object> cache =
          manager.createCache(
              "pets",
              new MutableConfiguration<>()
                  .setExpiryPolicyFactory(
                      AccessedExpiryPolicy.factoryOf(javax.cache.expiry.Duration.ONE_HOUR)));

      cache.put(1, "Rex");

      eventually(() -> assertThat(cache.get(1)).isNull());
    }
  }

  @Test
  void readsTheCommonSyntaxOfDurations() {
    DurationSyntax.check(
        text -> {
          Properties properties = new Properties();
          properties.put("ashlar.expireAfterWrite", text);
          return new ManagerConfiguration(
                  URI.create("any"), getClass().getClassLoader(), properties)
              .limitsOf("any")
              .expireAfterWrite();
        },
        CacheException.class);
  }

  @Test
  void rejectsARepeatedKey() throws IOException {
    URI file = fileWith("ashlar.maximumSize=100\nashlar.maximumSize = none\n");

    assertThatThrownBy(() -> read(file, new Properties()))
        .hasMessageContaining("ashlar.maximumSize appears twice");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16"})
  void rejectsAFileThatIsNotInUtf8(String charset) throws IOException {
    Path file =
        Files.write(
            folder.resolve("caches.conf"), "ashlar.cache.Bücher.maximumSize=5".getBytes(charset));

    assertThatThrownBy(() -> read(file.toUri(), new Properties()))
        .hasMessageContaining("is not in UTF-8");
  }
}
