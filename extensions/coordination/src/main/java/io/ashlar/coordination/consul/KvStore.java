package io.ashlar.coordination.consul;

import io.ashlar.coordination.engine.Feed;
import io.ashlar.coordination.engine.Store;
import io.ashlar.coordination.engine.Versioned;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Consul's key-value store. The revision of a key is its {@code ModifyIndex}. */
record KvStore(ConsulApi api) implements Store {
  /**
   * Returns the entries of a read. A 404 means that there are none, unless it lacks the index
   * header: such a response does not come from Consul, and is an error.
   */
  static List<Json> entries(ConsulApi.Response response) {
    response.index(); // throws if the header is missing
    return response.status() == 404 ? List.of() : response.json().items();
  }

  private static List<Versioned> decode(ConsulApi.Response response) {
    return entries(response).stream()
        .map(entry ->
            new Versioned(
                entry.get("Key").text(),
                Base64.getDecoder().decode(entry.get("Value").text()),
                entry.get("ModifyIndex").number()))
        .toList();
  }

  @Override
  public @Nullable Versioned get(String key) {
    return decode(api.get("kv/" + key + "?consistent")).stream().findFirst().orElse(null);
  }

  @Override
  public long commit(String key, long revision, byte[] value) {
    String encoded = Base64.getEncoder().encodeToString(value);
    return transact(
        List.of(Map.of("Verb", "cas", "Key", key, "Index", revision, "Value", encoded)));
  }

  /** Returns the revision of the first key, or 0 if a condition has failed. */
  long transact(List<Map<String, Object>> operations) {
    ConsulApi.Response response =
        api.put("txn", operations.stream().map(each -> Map.of("KV", each)).toList());
    if (response.status() != 409) {
      return response.json().get("Results").items().get(0).get("KV").get("ModifyIndex").number();
    } else if (response.text().contains("Permission denied")) {
      throw new IllegalStateException(
          api + " denies the write; check the ACL token: " + response.text());
    }
    return 0;
  }

  @Override
  public Feed<Optional<Versioned>> watch(String key) {
    return api.follow("kv/" + key).map(response -> decode(response).stream().findFirst());
  }
}
