package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.DeferredImportSelector;
import org.springframework.context.annotation.Import;
import org.springframework.core.type.AnnotationMetadata;

/** The application of {@link AheadOfTimeTest}. Spring Boot cannot process a nested main class. */
@EnableCaching
@Import({ProcessedApplication.Warehouse.class, ProcessedApplication.Starter.class})
public record ProcessedApplication(@Qualifier("remote") Stock remote) {
  public interface Stock {
    int count();
  }

  @RpcService
  public static class Warehouse implements Stock {
    @Override
    @Guarded(value = "stock", idempotent = true)
    public int count() {
      return 7;
    }
  }

  /** Only the starter's configurations, because all of Spring Boot's take much longer. */
  static class Starter implements DeferredImportSelector {
    @Override
    public String[] selectImports(AnnotationMetadata metadata) {
      return ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
          .filter(name -> name.startsWith("io.ashlar."))
          .toArray(String[]::new);
    }
  }

  public static void main(String[] arguments) {
    try (var context =
        new SpringApplicationBuilder(ProcessedApplication.class)
            .web(WebApplicationType.NONE)
            .run(arguments)) {
      assertThat(context.getBean(ProcessedApplication.class).remote.count()).isEqualTo(7);
      assertThat(context.getBean("ashlarHealthIndicator")).isNotNull();
      assertThat(context.getBean("ashlarRestClientCustomizer")).isNotNull();
    }
  }
}
