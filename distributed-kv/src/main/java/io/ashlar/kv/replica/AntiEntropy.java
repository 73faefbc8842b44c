package io.ashlar.kv.replica;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.Outbox;
import io.ashlar.kv.topology.Member;
import io.ashlar.network.bytes.ByteInput;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the Merkle roots of all shards with their other replicas once a second, and pulls those
 * that differ. Catch-up, moves and the purge of tombstones all rest on these pulls.
 *
 * <p>A few pulls run at a time, and each has one page in flight. So calls never wait behind much
 * repair, and a byte rate limits it further. An interrupted transfer resumes by itself, because the
 * trees show what is left.
 *
 * <p>A pull promises that this shard has everything that the source has reported, and then adopts
 * the source's purge floor. That holds only if every response comes from the incarnation that sent
 * the report. A source that has restarted may be empty, and the floor would turn all of its missing
 * values into deletions. Comparing epochs at the start of a pull is not enough, because the source
 * can restart at any later step.
 */
final class AntiEntropy {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  /** The ticks between two comparisons. There is one tick per heartbeat, and four per second. */
  private static final int TICKS_PER_ROUND = 4;

  private static final int MAX_PULLS = 4;
  private static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The number of random bits in the first call number. */
  private static final int FIRST_CALL_BITS = 34;

  /** A request that awaits its response. */
  private sealed interface Exchange {
    String peer();

    long sentNanos();
  }

  /** The shards of a bucket that this node shares with a member. */
  private record Subject(int member, int bucket) {}

  private record Comparison(String peer, long sentNanos, Subject subject, SharedSummaries own)
      implements Exchange {}

  private record Transfer(String peer, long sentNanos, ShardPull pull) implements Exchange {}

  private final LocalShards local;
  private final Outbox outbox;
  private final CatchUp catchUp;
  private final Map<Long, Exchange> exchanges = new LinkedHashMap<>();

  /** The comparisons of the current round that have not been sent yet. */
  private final SequencedSet<Subject> toCompare = new LinkedHashSet<>();

  /** The subjects of the comparisons among the exchanges. */
  private final Set<Subject> awaited = new HashSet<>();

  private final Deque<HeldShard> queue = new ArrayDeque<>();

  /** The next steps of pulls that wait for the byte rate. */
  private final Deque<Runnable> throttled = new ArrayDeque<>();

  private int activePulls;

  /**
   * The bytes that pulls may still receive in this tick. A deficit carries over to the next tick.
   */
  private long allowanceBytes;

  private long ticks;

  /** Starts at random, so that a response to an earlier start of the node matches no request. */
  private long lastCall;

  private boolean hasWarnedOfSpace;

  AntiEntropy(LocalShards local, Outbox outbox, CatchUp catchUp) {
    this.local = local;
    this.outbox = outbox;
    this.catchUp = catchUp;
    this.lastCall = local.settings.run() >>> (Long.SIZE - FIRST_CALL_BITS);
    this.allowanceBytes = bytesPerTick();
  }

  private long bytesPerTick() {
    return local.settings.repairBytesPerSecond() / TICKS_PER_ROUND;
  }

  /**
   * Discards all pulls and compares again, if the layout or this node's incarnation has changed.
   */
  void adopt(boolean mustRestart) {
    if (mustRestart) {
      exchanges.clear();
      awaited.clear();
      toCompare.clear();
      queue.clear();
      throttled.clear();
      activePulls = 0;
      local.topology.members().forEach(member -> subjectsOf(member).forEach(this::compare));
    }
  }

  void connectionChanged(String peer) {
    abandon(exchange -> exchange.peer().equals(peer));
    Member member = local.topology.member(peer);
    if (member != null) {
      subjectsOf(member).forEach(this::compare);
    }
  }

  void tick() {
    long now = local.nanos();
    abandon(exchange -> now - exchange.sentNanos() > RESPONSE_TIMEOUT_NANOS);
    if (++ticks % TICKS_PER_ROUND == 0 || (catchUp.isBehind() && activePulls == 0)) {
      local.topology.members().forEach(member -> toCompare.addAll(subjectsOf(member)));
    }
    continueRound();
    allowanceBytes = Math.min(allowanceBytes, 0) + bytesPerTick();
    while (allowanceBytes > 0 && !throttled.isEmpty()) {
      throttled.remove().run();
    }
    startPulls();
  }

  private void abandon(Predicate<Exchange> isLost) {
    for (Iterator<Exchange> open = exchanges.values().iterator(); open.hasNext(); ) {
      Exchange exchange = open.next();
      if (isLost.test(exchange)) {
        open.remove();
        switch (exchange) {
          case Transfer transfer -> end(transfer.pull.held);
          case Comparison comparison -> awaited.remove(comparison.subject);
        }
      }
    }
  }

  /**
   * Returns what to compare with a member. A member that is still catching up is skipped unless
   * this node is behind too, because it is unlikely to have anything new.
   */
  private List<Subject> subjectsOf(Member member) {
    if (local.registered == null
        || member.id() == local.self
        || !(member.isServing() || catchUp.isBehind())) {
      return List.of();
    }
    return local.topology.buckets().stream()
        .filter(bucket -> Lane.of(bucket.storage()) == local.lane)
        .map(bucket -> new Subject(member.id(), bucket.id()))
        .toList();
  }

  boolean isInRound() {
    return !toCompare.isEmpty();
  }

  /** Sends the next slice of the round's comparisons. */
  void continueRound() {
    for (int shards = 0; shards < Replica.SHARDS_PER_TURN && isInRound(); ) {
      shards += compare(toCompare.removeFirst());
    }
  }

  /** Sends a comparison, and returns about how many shards it has visited or will visit. */
  private int compare(Subject subject) {
    if (awaited.contains(subject)) {
      return 1;
    }
    SharedSummaries own = local.shared(subject.bucket, local.self, subject.member);
    if (!own.summaries.isEmpty()) {
      awaited.add(subject);
      send(
          new Comparison(local.topology.nameOf(subject.member), local.nanos(), subject, own),
          new ShardPull.Step(
              MessageType.COMPARE,
              KeyLayout.prefix(subject.bucket, own.summaries.getFirst().partition()),
              Fields.encode(out -> out.writeLong(own.fingerprint))));
    }
    return own.agreement != null ? 1 : 1 + own.summaries.size();
  }

  private void send(Exchange exchange, ShardPull.Step step) {
    exchanges.put(++lastCall, exchange);
    int size = step.key().length + step.body().length;
    local.settings.stats().repairBytes.add(size);
    Message.write(
        outbox.to(exchange.peer(), local.lane, size),
        step.type(),
        lastCall,
        step.key(),
        local.topology.layout(),
        step.body());
  }

  void onResponse(String peer, Message response) {
    Exchange exchange = exchanges.get(response.call);
    if (exchange == null || !exchange.peer().equals(peer)) {
      return;
    }
    ByteInput body = response.body();
    local.settings.stats().repairBytes.add(body.remaining());
    boolean isOk = response.type == MessageType.OK;
    if (exchange instanceof Transfer transfer) {
      allowanceBytes -= body.remaining();
      advance(transfer, isOk && isFromReporter(transfer.pull, response) ? body : null);
    } else if (isOk) {
      onCompared((Comparison) exchange, response.incarnation(), body);
    }
    // After an exception the exchange stays, and is abandoned like one without a response.
    if (exchanges.remove(response.call) instanceof Comparison comparison) {
      awaited.remove(comparison.subject);
    }
    startPulls();
  }

  private void onCompared(Comparison comparison, long incarnation, ByteInput body) {
    long epoch = body.readVarint();
    Subject subject = comparison.subject;
    catchUp.heardFrom(subject.member);
    boolean isComplete = Fields.readBoolean(body);
    List<ShardSummary> different = Fields.readList(body, () -> ShardSummary.read(body));
    var agreement = new SharedSummaries.Agreement(incarnation, epoch, isComplete);
    if (different.isEmpty() && agreement.equals(comparison.own.agreement)) {
      return;
    }
    comparison.own.agreement = different.isEmpty() ? agreement : null;
    for (ShardSummary summary : different.isEmpty() ? comparison.own.summaries : different) {
      HeldShard held = local.find(subject.bucket, summary.partition());
      HeldShard.Source source = held == null ? null : held.source(subject.member);
      if (held != null && source != null) {
        HeldShard.Report report = new HeldShard.Report(summary, incarnation, epoch, isComplete);
        HeldShard.Report last = epoch == local.topology.epoch() ? report : null;
        if (!Objects.equals(source.last, last)) {
          source.last = last;
          held.requestReview();
        }
        held.shard.observeCounter(summary.high());
        held.shard.sealUpTo(summary.sealed());
        held.knowsSeal |= isComplete;
        if (different.isEmpty() || summary.root() == held.shard.tree.root()) {
          source.due = null;
          onPulled(held, source, report);
        } else {
          source.due = report;
          schedule(held);
        }
      }
    }
  }

  private void schedule(HeldShard held) {
    if (!held.isScheduled) {
      held.isScheduled = true;
      queue.add(held);
    }
  }

  private void startPulls() {
    while (activePulls < MAX_PULLS && allowanceBytes > 0 && !queue.isEmpty()) {
      HeldShard held = queue.remove();
      held.isScheduled = false;

      for (int i = 0; i < held.sources.size() && !held.isScheduled && local.holds(held); i++) {
        start(held, held.nextSource());
      }
    }
  }

  private static boolean isFromReporter(ShardPull pull, Message response) {
    return response.incarnation() == pull.report.incarnation();
  }

  private void start(HeldShard held, HeldShard.Source source) {
    HeldShard.Report report = source.due;
    source.due = null;
    if (report != null && report.summary().root() == held.shard.tree.root()) {
      onPulled(held, source, report);
    } else if (report != null) {
      ShardPull pull = new ShardPull(local, held, source, report);
      ShardPull.Step step = pull.first();
      held.isScheduled = true;
      activePulls++;
      send(new Transfer(local.topology.nameOf(source.member), local.nanos(), pull), step);
    }
  }

  private void advance(Transfer transfer, @Nullable ByteInput body) {
    ShardPull pull = transfer.pull;
    if (body == null || !local.holds(pull.held)) {
      end(pull.held);
      return;
    }
    catchUp.heardFrom(pull.source.member);
    ShardPull.Step step = pull.next(body);
    if (step == null) {
      if (pull.isStoreFull()) {
        pull.source.isOverBudget = true;
        warnOfSpace();
      } else if (pull.divergedKey() != null) {
        onDiverged(pull);
      } else {
        onPulled(pull.held, pull.source, pull.report);
      }
      end(pull.held);
    } else if (allowanceBytes > 0) {
      resume(transfer, step);
    } else {
      throttled.add(() -> resume(transfer, step));
    }
  }

  /** Sends the next request of a pull. */
  private void resume(Transfer transfer, ShardPull.Step step) {
    send(new Transfer(transfer.peer, local.nanos(), transfer.pull), step);
  }

  private void warnOfSpace() {
    if (!hasWarnedOfSpace) {
      hasWarnedOfSpace = true;
      LOG.warn(
          "{} cannot copy all data from the other replicas: it {}",
          local.settings.name(),
          local.full().text);
    }
  }

  private void end(HeldShard held) {
    activePulls--;
    held.isScheduled = false;
    held.markChanged(); // The pull may have changed the state of its source.
    if (held.sources.stream().anyMatch(source -> source.due != null)) {
      schedule(held);
    }
  }

  private void onPulled(HeldShard held, HeldShard.Source source, HeldShard.Report report) {
    ShardSummary summary = report.summary();
    held.shard.raisePurgeFloor(summary.purged());
    boolean isSealNewer =
        report.epoch() == local.topology.epoch() && summary.sealed() > source.pulledSealed;
    if (isSealNewer) {
      source.pulledSealed = summary.sealed();
    }
    if (isSealNewer || source.isDiverged || source.isOverBudget) {
      held.markChanged();
    }
    source.isDiverged = false;
    markCopied(held, source, report);
  }

  /**
   * Logs and counts a difference that a pull could not repair. The purge floor is not raised,
   * because a higher floor would spread the difference to other replicas.
   */
  private void onDiverged(ShardPull pull) {
    if (!pull.source.isDiverged) {
      pull.source.isDiverged = true;
      LOG.error(
          "{} has diverged from {} in partition {} of the bucket {}: it lacks a value that it cannot repair, with the encoded key 0x{}. Write or delete that key again, or restart the faulty node with an empty directory",
          local.settings.name(),
          local.topology.nameOf(pull.source.member),
          pull.held.partition,
          pull.held.bucket.name(),
          HexFormat.of().formatHex(KeyLayout.encoded(Objects.requireNonNull(pull.divergedKey()))));
    }
    local.count(pull.held);
    // One bad key must not keep a node from serving.
    markCopied(pull.held, pull.source, pull.report);
  }

  private void markCopied(HeldShard held, HeldShard.Source source, HeldShard.Report report) {
    source.isCopied = true;
    source.isOverBudget = false;
    source.wasComplete |= report.isComplete();
    catchUp.review(held);
  }
}
