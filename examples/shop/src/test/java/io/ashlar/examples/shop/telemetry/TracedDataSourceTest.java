package io.ashlar.examples.shop.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DelegatingDataSource;

class TracedDataSourceTest {
  private final List<SpanData> spans = new ArrayList<>();
  private boolean isExhausted;

  private final class SlowPool extends DelegatingDataSource {
    @Override
    public Connection getConnection() throws SQLException {
      if (isExhausted) {
        throw new SQLException("Connection is not available");
      }
      await().pollDelay(Duration.ofMillis(20)).forever().until(() -> true);
      return null;
    }
  }

  private final class Collector implements SpanExporter {
    @Override
    public CompletableResultCode export(Collection<SpanData> ended) {
      spans.addAll(ended);
      return flush();
    }

    @Override
    public CompletableResultCode flush() {
      return CompletableResultCode.ofSuccess();
    }

    @Override
    public CompletableResultCode shutdown() {
      return flush();
    }
  }

  @Test
  @SuppressWarnings("try") // The scope is only closed.
  void longWaitAndFailureAtThePoolHaveSpansInASampledTrace() throws SQLException {
    Tracer tracer =
        SdkTracerProvider.builder()
            .addSpanProcessor(SimpleSpanProcessor.create(new Collector()))
            .build()
            .get("test");
    TracedDataSource database = new TracedDataSource(new SlowPool(), () -> tracer);

    try (Scope request = tracer.spanBuilder("request").startSpan().makeCurrent()) {
      database.getConnection();
      isExhausted = true;
      assertThatThrownBy(database::getConnection).hasMessageContaining("not available");
    }
    assertThatThrownBy(database::getConnection).hasMessageContaining("not available");

    assertThat(spans).map(SpanData::getName).containsOnly("get connection");
    assertThat(spans)
        .map(span -> span.getStatus().getStatusCode())
        .containsExactly(StatusCode.UNSET, StatusCode.ERROR);
  }
}
