package io.ashlar.kv.replica;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.Outbox;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Member;
import io.ashlar.network.bytes.ByteInput;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the roots of all shards with their other replicas once a second, and pulls those that
 * differ. Catch-up, moves and the purge of tombstones all rest on these pulls.
 *
 * <p>A few pulls run at a time, and each has one page in flight. So calls never wait behind much
 * repair, and a byte rate limits it further. An interrupted transfer resumes by itself, because the
 * trees show what is left.
 */
final class AntiEntropy {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
  private static final int TICKS_PER_ROUND = 4;
  private static final int MAX_PULLS = 4;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A request that awaits its response. */
  private sealed interface Exchange {
    String peer();

    long sentNanos();
  }

  private record Comparison(String peer, long sentNanos, int member, int bucket, List<Summary> own)
      implements Exchange {}

  private record Transfer(String peer, long sentNanos, Pull pull) implements Exchange {}

  private final Holdings holdings;
  private final Outbox outbox;
  private final CatchUp catchUp;
  private final Map<Long, Exchange> exchanges = new LinkedHashMap<>();
  private final Deque<HeldShard> queue = new ArrayDeque<>();

  /** The next steps of pulls that wait for the byte rate. */
  private final Deque<Runnable> throttled = new ArrayDeque<>();

  private int pulls;
  private long allowance;
  private long ticks;

  /** Starts at random, so that a response to an earlier start of the node matches no request. */
  private long lastCall;

  private boolean hasWarnedOfMemory;

  AntiEntropy(Holdings holdings, Outbox outbox, CatchUp catchUp) {
    this.holdings = holdings;
    this.outbox = outbox;
    this.catchUp = catchUp;
    this.lastCall = holdings.settings.run() >>> 30;
    this.allowance = bytesPerTick();
  }

  private long bytesPerTick() {
    return holdings.settings.repairBytesPerSecond() / TICKS_PER_ROUND;
  }

  void adopt(boolean restarts) {
    if (restarts) {
      exchanges.clear();
      queue.clear();
      throttled.clear();
      pulls = 0;
      holdings.topology.members().forEach(this::compareWith);
    }
  }

  void connectionChanged(String peer) {
    abandon(exchange -> exchange.peer().equals(peer));
    Member member = holdings.topology.member(peer);
    if (member != null) {
      compareWith(member);
    }
  }

  void tick() {
    long now = holdings.nanos();
    abandon(exchange -> now - exchange.sentNanos() > PATIENCE_NANOS);
    if (++ticks % TICKS_PER_ROUND == 0 || (catchUp.isBehind() && pulls == 0)) {
      holdings.topology.members().forEach(this::compareWith);
    }
    allowance = Math.min(allowance, 0) + bytesPerTick();
    while (allowance > 0 && !throttled.isEmpty()) {
      throttled.remove().run();
    }
    startPulls();
  }

  private void abandon(Predicate<Exchange> isLost) {
    for (Iterator<Exchange> open = exchanges.values().iterator(); open.hasNext(); ) {
      Exchange exchange = open.next();
      if (isLost.test(exchange)) {
        open.remove();
        if (exchange instanceof Transfer transfer) {
          end(transfer.pull.held);
        }
      }
    }
  }

  /** A node that catches up is the one that is behind, so others do not pull from it needlessly. */
  private void compareWith(Member member) {
    if (holdings.registered == null
        || member.id() == holdings.self
        || !(member.isServing() || catchUp.isBehind())) {
      return;
    }
    Set<Integer> awaited = new HashSet<>();
    for (Exchange exchange : exchanges.values()) {
      if (exchange instanceof Comparison comparison && comparison.member == member.id()) {
        awaited.add(comparison.bucket);
      }
    }
    for (BucketDefinition bucket : holdings.topology.buckets()) {
      if (Lane.of(bucket.storage()) == holdings.lane && !awaited.contains(bucket.id())) {
        compare(member, bucket.id());
      }
    }
  }

  private void compare(Member member, int bucket) {
    List<HeldShard> shared = holdings.shared(bucket, holdings.self, member.id());
    if (!shared.isEmpty()) {
      List<Summary> own = shared.stream().map(HeldShard::summary).toList();
      send(
          new Comparison(member.name(), holdings.nanos(), member.id(), bucket, own),
          new Pull.Step(
              MessageType.COMPARE,
              shared.get(0).shard.prefix,
              Fields.encode(out -> out.writeLong(Summary.fingerprint(own)))));
    }
  }

  private void send(Exchange exchange, Pull.Step step) {
    exchanges.put(++lastCall, exchange);
    int size = step.key().length + step.body().length;
    holdings.settings.stats().repairBytes.add(size);
    Message.write(
        outbox.to(exchange.peer(), holdings.lane, size),
        step.type(),
        lastCall,
        step.key(),
        holdings.topology.layout(),
        step.body());
  }

  void onResponse(String peer, Message response) {
    Exchange exchange = exchanges.get(response.call);
    if (exchange == null || !exchange.peer().equals(peer)) {
      return;
    }
    ByteInput body = response.body();
    holdings.settings.stats().repairBytes.add(body.remaining());
    boolean isOk = response.type == MessageType.OK;
    if (exchange instanceof Transfer transfer) {
      allowance -= body.remaining();
      advance(transfer, isOk ? body : null);
    } else if (isOk) {
      compared((Comparison) exchange, response.number, body);
    }
    // After an exception the exchange stays, and is abandoned like one without a response.
    exchanges.remove(response.call);
    startPulls();
  }

  private void compared(Comparison comparison, long epoch, ByteInput body) {
    catchUp.heardFrom(comparison.member);
    boolean isComplete = Fields.readBoolean(body);
    List<Summary> different = Fields.readList(body, () -> Summary.read(body));
    for (Summary summary : different.isEmpty() ? comparison.own : different) {
      HeldShard held = holdings.find(comparison.bucket, summary.partition());
      HeldShard.Source source = held == null ? null : held.source(comparison.member);
      if (held != null && source != null) {
        HeldShard.Report report = new HeldShard.Report(summary, epoch, isComplete);
        source.last = epoch == holdings.topology.epoch() ? report : null;
        held.shard.raise(0, summary.sealed(), 0);
        if (different.isEmpty() || summary.root() == held.shard.tree.root()) {
          source.due = null;
          pulled(held, source, report);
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
    while (pulls < MAX_PULLS && allowance > 0 && !queue.isEmpty()) {
      HeldShard held = queue.remove();
      held.isScheduled = false;
      // Partitions start with different sources, which spreads the load of a large transfer.
      for (int i = 0; i < held.sources.size() && !held.isScheduled && holdings.holds(held); i++) {
        start(held, held.sources.get((held.partition + i) % held.sources.size()));
      }
    }
  }

  private void start(HeldShard held, HeldShard.Source source) {
    HeldShard.Report report = source.due;
    source.due = null;
    if (report != null && report.summary().root() == held.shard.tree.root()) {
      pulled(held, source, report);
    } else if (report != null) {
      Pull pull = new Pull(holdings, held, source, report);
      Pull.Step step = pull.first();
      held.isScheduled = true;
      pulls++;
      send(new Transfer(holdings.topology.nameOf(source.member), holdings.nanos(), pull), step);
    }
  }

  private void advance(Transfer transfer, @Nullable ByteInput body) {
    Pull pull = transfer.pull;
    if (body == null || !holdings.holds(pull.held)) {
      end(pull.held);
      return;
    }
    catchUp.heardFrom(pull.source.member);
    Pull.Step step = pull.next(body);
    if (step == null) {
      if (pull.isStoreFull()) {
        warnOfMemory();
      } else {
        pulled(pull.held, pull.source, pull.report);
      }
      end(pull.held);
    } else if (allowance > 0) {
      send(new Transfer(transfer.peer, holdings.nanos(), pull), step);
    } else {
      throttled.add(() -> resume(transfer, step));
    }
  }

  /** A source that has restarted meanwhile may have lost what its report promised. */
  private void resume(Transfer transfer, Pull.Step step) {
    if (transfer.pull.report.epoch() == holdings.topology.epoch()) {
      send(new Transfer(transfer.peer, holdings.nanos(), transfer.pull), step);
    } else {
      end(transfer.pull.held);
    }
  }

  private void warnOfMemory() {
    if (!hasWarnedOfMemory) {
      hasWarnedOfMemory = true;
      LOG.atWarn()
          .addKeyValue("name", holdings.settings.name())
          .log(
              "{} cannot copy its buckets in memory: it {}",
              holdings.settings.name(),
              Rejection.FULL.text);
    }
  }

  private void end(HeldShard held) {
    pulls--;
    held.isScheduled = false;
    if (held.sources.stream().anyMatch(source -> source.due != null)) {
      schedule(held);
    }
  }

  private void pulled(HeldShard held, HeldShard.Source source, HeldShard.Report report) {
    Summary summary = report.summary();
    held.shard.raise(summary.high(), summary.sealed(), summary.purged());
    if (report.epoch() == holdings.topology.epoch()) {
      source.pulledSealed = Math.max(source.pulledSealed, summary.sealed());
    }
    source.isCopied = true;
    source.wasComplete |= report.isComplete();
    catchUp.review(held);
  }
}
