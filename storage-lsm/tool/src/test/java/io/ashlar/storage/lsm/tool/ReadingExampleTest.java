package io.ashlar.storage.lsm.tool;

import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.recordValues;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.storage.lsm.WriteBatch;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds one tenant's records in a backup, without the application's classes. */
class ReadingExampleTest {
  record HookKey(String tenant, long id) {}

  record Hook(String url) {}

  @Test
  void scanPrintsTheEntriesOfOneTenant(@TempDir Path home) {
    Path backup = home.resolve("backup");
    try (LsmStore store = LsmStore.open(home.resolve("store"))) {
      TypedStore<HookKey, Hook> hooks =
          store.typed("hooks", recordKeys(HookKey.class), recordValues(Hook.class));
      Instant until = Instant.parse("2100-01-01T00:00:00Z");
      store.write(new WriteBatch().put(hooks, new HookKey("acme", 7), new Hook("/paid"), until));
      hooks.put(new HookKey("acme-labs", 1), new Hook("/sent"));
      store.typed("quotas", strings(), longs()).put("acme", 500L);
      store.backup(backup);
    }

    assertThat(Tool.run(0, "scan", backup, "--prefix", "acme"))
        .isEqualTo(
            """
            {"name":"hooks","key":["acme",7],"value":{"url":"/paid"},"expiresAt":"2100-01-01T00:00:00Z"}
            {"name":"quotas","key":"acme","value":500}
            """);
    assertThat(Tool.run(0, "get", backup, "hooks", "[\"acme-labs\",1]")).contains("/sent");
    assertThat(Tool.run(0, "count", backup, "hooks")).isEqualToIgnoringNewLines("2");
  }
}
