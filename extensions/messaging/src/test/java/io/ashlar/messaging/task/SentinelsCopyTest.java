package io.ashlar.messaging.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The queue and the cache each have {@link Sentinels}, because no shared module uses Lettuce. */
class SentinelsCopyTest {
  @Test
  void bothModulesHaveTheSameCode() throws IOException {
    assertThat(codeOf("src/main/java/io/ashlar/messaging/task/Sentinels.java"))
        .isEqualTo(codeOf("../../cache/redis/src/main/java/io/ashlar/cache/redis/Sentinels.java"));
  }

  private static List<String> codeOf(String file) throws IOException {
    return Files.readAllLines(MarkdownSnippets.moduleDirectory().resolve(file)).stream()
        .filter(line -> !line.startsWith("package "))
        .toList();
  }
}
