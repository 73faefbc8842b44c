package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.QuorumCluster.require;

import io.ashlar.examples.course.clock.VectorClock;
import io.ashlar.examples.course.homework.QuorumClient.Call;
import io.ashlar.examples.course.homework.QuorumCluster.Phase;
import io.ashlar.examples.course.homework.quorum.Settings;
import io.ashlar.examples.course.homework.quorum.Settings.Conflicts;
import io.ashlar.examples.course.homework.quorum.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rules that hold in every run of the quorum lab. Each value is written only once, so it
 * identifies its write. The rules know which writes each client had seen, and judge the learner's
 * vector clocks only by their effects.
 */
final class QuorumRules {
  /**
   * A write as the client made it.
   *
   * @param history its own value, and those of all writes that its context stood for
   */
  private record Write(String key, long timestamp, Set<String> history) {}

  private final QuorumCluster cluster;
  private final Settings settings;
  private final Map<String, Write> writes = new HashMap<>();
  private final Map<String, List<String>> acknowledged = new HashMap<>();

  /** The version of each value, as it was first stored. */
  private final Map<String, Version> versions = new HashMap<>();

  QuorumRules(QuorumCluster cluster, Settings settings) {
    this.cluster = cluster;
    this.settings = settings;
  }

  void addWrite(String key, String value, long timestamp, Set<String> seen) {
    Set<String> history = new HashSet<>(seen);
    history.add(value);
    writes.put(value, new Write(key, timestamp, history));
  }

  Set<String> historyOf(String value) {
    return writes.get(value).history;
  }

  /** Returns the values of a key whose puts have succeeded so far. */
  List<String> acknowledged(String key) {
    return List.copyOf(acknowledged.getOrDefault(key, List.of()));
  }

  void checkStored(QuorumHost host, String key, List<Version> before, List<Version> after) {
    cluster.journal.focusOn(key);
    require(
        cluster.replicas(key).contains(host),
        host
            + " stored the key "
            + key
            + ", but is not one of its replicas. Send a Write only to"
            + " replicasOf(key). A coordinator need not be one of them.");
    List<String> values = after.stream().map(Version::value).toList();
    checkValues(host + " stored " + values, key, values);
    if (!cluster.includes(Phase.QUORUMS)) {
      return;
    }
    for (Version version : after) {
      require(
          versions.computeIfAbsent(version.value(), first -> version).equals(version),
          "Two replicas stored "
              + version.value()
              + " with different timestamps or clocks. The"
              + " coordinator of a put creates the version once. Replicas and repairs only copy it.");
    }
    for (Version old : before) {
      require(
          isCovered(old.value(), values),
          host
              + " replaced "
              + old.value()
              + " with "
              + values
              + ", "
              + whyItMustStay(old.value()));
    }
  }

  private String whyItMustStay(String value) {
    if (hasSiblings()) {
      return "whose writer had not seen "
          + value
          + ". That is a lost update.\nA version replaces"
          + " only those whose clocks are BEFORE its own, and CONCURRENT ones stay. Increment the"
          + " client's counter, not the coordinator's, and ignore the timestamps. A context may"
          + " include only what its call returns.";
    }
    return "which is older.\nMessages can overtake each other, so a replica must compare a Write"
        + " with what it has. Take the timestamp from host.nowMillis() when the put begins.";
  }

  void checkAcknowledged(Call put, String value) {
    acknowledged.computeIfAbsent(put.key, key -> new ArrayList<>()).add(value);
    List<QuorumHost> holders =
        cluster.replicas(put.key).stream()
            .filter(replica -> isCovered(value, replica.values(put.key)))
            .toList();
    require(
        holders.size() >= settings.w(),
        put
            + " succeeded, but only the replicas "
            + holders
            + " have this write, and W is "
            + settings.w()
            + ".\nCount each replica once, even if its reply arrives twice, and"
            + " count only replies with this call's id. A replica stores before it replies"
            + (hasSiblings()
                ? ", and keeps a version unless another one's clock is AFTER it. Each put needs a"
                    + " new clock: increment the client's counter, not the coordinator's, and return"
                    + " that clock."
                : ", and keeps the version with the greater timestamp."));
  }

  /** Checks the result of a get, given the writes that were acknowledged before it began. */
  void checkRead(Call get, List<String> earlier) {
    checkValues(get + " returned " + get.values, get.key, get.values);
    if (settings.r() + settings.w() <= settings.n()) {
      return;
    }
    for (String value : earlier) {
      require(
          isCovered(value, get.values),
          get
              + " returned "
              + get.values
              + ", although the put of "
              + value
              + " had succeeded"
              + " before it began.\nWait for R different replicas, count only replies with this"
              + " call's id, and reconcile the versions of all of them, because only one may have"
              + " the write."
              + (hasSiblings() ? " Concurrent versions must all be returned." : ""));
    }
  }

  /**
   * A wrong context would otherwise show only in a later write, and seem to be a replica's fault.
   */
  void checkContext(Call get, VectorClock context) {
    require(context != null, get + " returned null as its context.");
    if (!hasSiblings()) {
      return;
    }
    for (String value : get.values) {
      Version version = versions.get(value);
      require(
          version == null || context.merge(version.clock()).equals(context),
          get
              + " returned the context "
              + context
              + ", which does not include the clock of "
              + value
              + ".\nMerge the clocks of all siblings, so that a put with the context replaces them.");
    }
  }

  /** Checks the values on a disk or in a result. The event says which. */
  private void checkValues(String event, String key, List<String> values) {
    for (String value : values) {
      require(
          writes.containsKey(value) && writes.get(value).key.equals(key),
          event
              + ", but no client has put "
              + value
              + " under the key "
              + key
              + ".\nAn absent key"
              + " has no values. Give each call its own id and its own state.");
      require(
          values.indexOf(value) == values.lastIndexOf(value),
          event
              + ", with "
              + value
              + " twice.\nThe same version arrives from several replicas, or"
              + " in a duplicated message. Keep one of equal versions.");
    }
    for (String value : values) {
      for (String other : values) {
        require(
            value.equals(other) || !covers(other, value),
            event + ", although " + other + " replaces " + value + ".\n" + howToReplace());
      }
    }
  }

  private String howToReplace() {
    return hasSiblings()
        ? "The writer had seen the older value. Drop each version whose clock is BEFORE another"
            + " one, in whichever order they arrive. A new clock builds on the context, and a put returns that clock."
        : "With last-write-wins, only one version remains.";
  }

  /** Returns whether some values include a write, or one that correctly replaces it. */
  private boolean isCovered(String value, List<String> values) {
    return values.stream().anyMatch(other -> covers(other, value));
  }

  private boolean covers(String newer, String older) {
    return hasSiblings()
        ? writes.get(newer).history.contains(older)
        : writes.get(newer).timestamp >= writes.get(older).timestamp;
  }

  private boolean hasSiblings() {
    return settings.conflicts() == Conflicts.SIBLINGS;
  }
}
