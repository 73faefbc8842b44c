package io.ashlar.resilience.timeout;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;

/** A time limiter works with whichever parts of Spring an application has. */
class OptionalSpringTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"spring-.*", "spring-(orm|jdbc)-.*", "spring-orm-.*", "jakarta.persistence-.*"})
  void callSucceedsWithout(String jars) throws Exception {
    assertThat(runWithout(jars, PlainCall.class)).isEqualTo("done");
  }

  @Test
  void jdbcTransactionIsFencedWithoutJpa() throws Exception {
    assertThat(runWithout("(spring-orm|jakarta.persistence)-.*", CallInATransaction.class))
        .asString()
        .contains("inCallerThread()");
  }

  private static Object runWithout(String jars, Class<?> program) throws Exception {
    String[] entries = System.getProperty("java.class.path").split(File.pathSeparator);
    List<URL> kept = new ArrayList<>();
    for (String entry : entries) {
      if (!Path.of(entry).getFileName().toString().matches(jars)) {
        kept.add(Path.of(entry).toUri().toURL());
      }
    }
    assertThat(kept).hasSizeLessThan(entries.length);
    Thread thread = Thread.currentThread();
    ClassLoader original = thread.getContextClassLoader();
    try (URLClassLoader application =
        new URLClassLoader(kept.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      thread.setContextClassLoader(application); // Libraries find their services through it.
      Object loaded = application.loadClass(program.getName()).getConstructor().newInstance();
      return ((Callable<?>) loaded).call();
    } finally {
      thread.setContextClassLoader(original);
    }
  }

  public static final class PlainCall implements Callable<String> {
    @Override
    public String call() {
      return TimeLimiter.of(Duration.ofMinutes(1)).call(() -> "done");
    }
  }

  public static final class CallInATransaction implements Callable<String> {
    @Override
    public String call() {
      JdbcDataSource database = new JdbcDataSource();
      database.setURL("jdbc:h2:mem:");
      TimeLimiter limiter = TimeLimiter.of(Duration.ofMinutes(1));
      return new TransactionTemplate(new DataSourceTransactionManager(database))
          .execute(_ -> {
            try {
              limiter.run(() -> new JdbcTemplate(database).execute("SELECT 1"));
              return "done";
            } catch (IllegalTransactionStateException fenced) {
              return fenced.toString();
            }
          });
    }
  }
}
