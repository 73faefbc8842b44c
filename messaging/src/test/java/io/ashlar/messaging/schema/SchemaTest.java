package io.ashlar.messaging.schema;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.outbox.Outbox;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SchemaTest {
  @RegisterExtension final Fixture test = new Fixture();

  @Test
  void instancesCanInstallAtTheSameTime() {
    DataSource database = test.emptyDatabase();
    assertThatIllegalStateException()
        .isThrownBy(() -> Outbox.builder(database, test.bus()).build())
        .withMessageContaining("Schema.install");

    Stream.generate(() ->
            CompletableFuture.runAsync(
                () -> Schema.install(database), work -> new Thread(work).start()))
        .limit(3)
        .toList()
        .forEach(CompletableFuture::join);

    Outbox.builder(database, test.bus()).build().close();
  }

  @Test
  void newerSchemaIsRejectedByName() {
    test.run("UPDATE ashlar_schema SET version = 2");

    assertThatIllegalStateException()
        .isThrownBy(() -> test.outbox(test.bus()))
        .withMessageContaining("\"messaging\" has version 2");
  }
}
