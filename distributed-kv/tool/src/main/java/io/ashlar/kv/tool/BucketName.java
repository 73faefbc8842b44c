package io.ashlar.kv.tool;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvClient;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The command-line options that select a bucket of strings. */
final class BucketName {
  @Option(
      names = "--bucket",
      description = "A bucket of strings. Default: default, or conditional with --conditional.")
  Optional<String> bucket = Optional.empty();

  @Option(
      names = "--conditional",
      description = "Uses a conditional bucket. A condition implies this.")
  boolean isConditional;

  String name() {
    return bucket.orElse(isConditional ? "conditional" : "default");
  }

  Bucket<String, String> open(KvClient client) {
    return isConditional
        ? openConditional(client)
        : client.bucket(name(), String.class, String.class);
  }

  ConditionalBucket<String, String> openConditional(KvClient client) {
    return client.conditionalBucket(name(), String.class, String.class);
  }
}
