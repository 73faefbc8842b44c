package io.ashlar.examples.clusters;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Servers of etcd with their default timeouts, and with the pre-vote that is the default from
 * version 3.5. The client uses their JSON gateway.
 *
 * <p>A member forwards a write to a leader that has failed, and then waits for seconds. This client
 * tries the next member after 50 milliseconds, so that the measured pause reflects the election and
 * not that wait.
 */
final class EtcdContender implements Contender {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(50);
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
  private static final long PAUSE_NANOS = 5_000_000;
  private static final Pattern IDS =
      Pattern.compile("\"member_id\":\"(\\d+)\".*\"leader\":\"(\\d+)\"");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** The member that gets the writes. Confined to the writing thread. */
  private int target;

  @Override
  public String name() {
    return "etcd";
  }

  private static String url(int host, int port) {
    return "http://" + Hosts.address(host) + ":" + port;
  }

  @Override
  public List<String> command(int host, Path directory) {
    return List.of(
        "etcd",
        "--pre-vote",
        "--name=" + Hosts.name(host),
        "--data-dir=" + directory,
        "--listen-client-urls=" + url(host, 2379),
        "--advertise-client-urls=" + url(host, 2379),
        "--listen-peer-urls=" + url(host, 2380),
        "--initial-advertise-peer-urls=" + url(host, 2380),
        IntStream.range(0, Hosts.COUNT)
            .mapToObj(member -> Hosts.name(member) + "=" + url(member, 2380))
            .collect(Collectors.joining(",", "--initial-cluster=", "")));
  }

  @Override
  public OptionalInt undisputedLeader() {
    Set<String> leaders = new HashSet<>();
    OptionalInt leader = OptionalInt.empty();
    for (int host = 0; host < Hosts.COUNT; host++) {
      // A linearizable read succeeds only on a member that has caught up.
      boolean isCurrent = post(host, "kv/range", "{\"key\":\"a2V5\"}", STATUS_TIMEOUT).isPresent();
      Matcher ids = IDS.matcher(post(host, "maintenance/status", "{}", STATUS_TIMEOUT).orElse(""));
      if (!isCurrent || !ids.find()) {
        return OptionalInt.empty();
      }
      leaders.add(ids.group(2));
      leader = ids.group(1).equals(ids.group(2)) ? OptionalInt.of(host) : leader;
    }
    return leaders.size() == 1 ? leader : OptionalInt.empty();
  }

  @Override
  public boolean write() {
    for (long start = System.nanoTime(); System.nanoTime() - start < WRITE_TIMEOUT.toNanos(); ) {
      // The gateway expects Base64: the key is "key", and the value is a single zero byte.
      if (post(target, "kv/put", "{\"key\":\"a2V5\",\"value\":\"AA==\"}", ATTEMPT_TIMEOUT)
          .isPresent()) {
        return true;
      }
      target = (target + 1) % Hosts.COUNT;
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return false;
  }

  private Optional<String> post(int host, String method, String body, Duration timeout) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url(host, 2379) + "/v3/" + method))
            .timeout(timeout)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(
            response -> Optional.of(response.body()).filter(text -> response.statusCode() == 200))
        .exceptionally(failure -> Optional.empty())
        .join();
  }

  @Override
  public void close() {}
}
