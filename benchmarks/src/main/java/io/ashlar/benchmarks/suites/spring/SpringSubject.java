package io.ashlar.benchmarks.suites.spring;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** A Spring Boot application with one annotated method. */
public abstract class SpringSubject implements AutoCloseable {
  private @Nullable ConfigurableApplicationContext context; // set once, before any other call

  /** The bean with the annotated method. It counts its calls, and fails for a negative key. */
  public abstract static class Lookup {
    private int calls;

    /** The annotated method. */
    public abstract String find(Integer key);

    protected String work(Integer key) {
      calls++;
      if (key < 0) {
        throw new IllegalStateException("the service is down");
      }
      return "found";
    }

    /** Returns how often the method itself has run. */
    public int calls() {
      return calls;
    }
  }

  /** The bean of both caches. */
  public static class Cached extends Lookup {
    @Override
    @Cacheable("items")
    public String find(Integer key) {
      return work(key);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableCaching
  static class Application {}

  abstract Class<? extends Lookup> bean();

  abstract List<String> properties();

  static SpringSubject named(String adapter) {
    return Adapters.create(adapter, SpringSubject.class);
  }

  /** Starts the application, and returns the proxy of its bean. */
  Lookup start() {
    context =
        new SpringApplicationBuilder(Application.class, bean())
            .properties("spring.main.banner-mode=off", "logging.level.root=error")
            .properties(properties().toArray(String[]::new))
            .run();
    return context.getBean(Lookup.class);
  }

  @Override
  public void close() {
    if (context != null) {
      context.close();
    }
  }
}
