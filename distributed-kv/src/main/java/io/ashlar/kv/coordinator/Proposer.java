package io.ashlar.kv.coordinator;

import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.protocol.Swap;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Serves the calls on conditional buckets that are forwarded to this node, with one {@link
 * Proposal} at a time for each key. Confined to the event loop.
 *
 * <p>Two proposals for one key can complete each other's writes, and then neither knows its
 * outcome. All callers therefore choose the key's first live replica, so that proposals compete
 * only while processes disagree about which replica that is. Safety rests on the ballots alone.
 * Planned changes of the proposer cause no competition: see {@link Handover} and {@link #stop}.
 *
 * <p>A write that keeps losing to other writes gets its turn through {@link Reservations}.
 */
final class Proposer {
  private final Coordinator coordinator;
  private final Map<ByteBuffer, Proposal> proposals = new HashMap<>();
  private final Map<Integer, Binding> bindings = new HashMap<>();
  private final Handover handover;
  private final Reservations reservations;

  /**
   * The running proposals for keys that now have another proposer. The new proposer waits until
   * these proposals have ended.
   */
  private final Set<Proposal> outgoing = new HashSet<>();

  /** The calls that wait for the former proposer of their key. */
  private final List<ForwardedCall> deferred = new ArrayList<>();

  private Topology topology = Topology.NONE;
  private boolean isServing;
  private boolean isStopping;

  Proposer(Coordinator coordinator, Links links) {
    this.coordinator = coordinator;
    this.handover = new Handover(links);
    this.reservations = new Reservations(coordinator.timeoutNanos());
  }

  void adopt(Topology next) {
    Topology last = topology;
    topology = next;
    Member self = next.member(coordinator.name);
    isServing = self != null && self.isServing();
    bindBuckets(next);
    if (handover.adopt(last, next)) {
      for (Proposal proposal : proposals.values()) {
        if (handover.isLost(proposal.key)) {
          outgoing.add(proposal);
          dispatchAgain(proposal.waiting);
        }
      }
      reservations.releaseAll().forEach(this::dispatch);
    }
    reviewHandover();
  }

  private void bindBuckets(Topology next) {
    bindings.clear();
    for (BucketDefinition bucket : next.buckets()) {
      if (bucket.model() == Model.CONDITIONAL) {
        Binding binding =
            new Binding(
                new Request.Define(
                    bucket.name(),
                    bucket.model(),
                    /* storage= */ null,
                    /* replicas= */ 0,
                    bucket.key(),
                    bucket.values().get(0)));
        binding.pin(next);
        bindings.put(bucket.id(), binding);
      }
    }
  }

  /** Proposes the deferred calls once the former proposers are done. */
  void reviewHandover() {
    if (handover.tryComplete()) {
      dispatchAgain(deferred);
    }
  }

  boolean isHandingOver() {
    return !outgoing.isEmpty();
  }

  /**
   * Begins no further proposal. A call on a key with a running proposal still waits for that one,
   * because the next replica would otherwise become its rival.
   */
  void stop() {
    isStopping = true;
    dispatchAgain(deferred);
    reservations.releaseAll().forEach(this::dispatch);
  }

  /** Ends the wait of the writes whose loser has not returned, or whose own time is running out. */
  void tick() {
    reservations.review(coordinator.now).forEach(this::dispatch);
  }

  boolean needsTicks() {
    return !reservations.isEmpty();
  }

  boolean isProposing() {
    return !proposals.isEmpty();
  }

  /** Handles a {@code PROPOSE}, which may come from a faulty client. */
  void handle(Neighbor sender, long epoch, Message request) {
    byte[] key = request.key;
    Swap swap = swapOf(request);
    if (epoch != topology.epoch()) {
      reject(sender, request.call, Rejection.OTHER_EPOCH, Message.NO_CULPRIT);
      return;
    } else if (swap == null || !KeyLayout.isValid(key, topology.partitions())) {
      reject(sender, request.call, Rejection.MALFORMED, Message.NO_CULPRIT);
      return;
    }
    int bytes = Operation.OVERHEAD_BYTES + key.length + swap.growthBytes();
    if (!isServing) {
      // The caller has learned first that this node serves, so the handover has not begun here.
      reject(sender, request.call, Rejection.CATCHING_UP, Message.NO_CULPRIT);
    } else if (coordinator.admission.tryGrow(/* held= */ 0, bytes) != null) {
      reject(sender, request.call, Rejection.BUSY, Message.NO_CULPRIT);
    } else {
      long turnaroundNanos = reservations.turnaroundOf(key, sender, swap, coordinator.now);
      ForwardedCall call =
          new ForwardedCall(
              sender,
              request.call,
              request.topologyVersion(),
              topology,
              key,
              swap,
              bytes,
              turnaroundNanos);
      List<ForwardedCall> released = reservations.releaseFor(call, coordinator.now);
      dispatch(call);
      released.forEach(this::dispatch);
    }
  }

  /** Proposes, queues or rejects a call that is in no proposal's batch. */
  private void dispatch(ForwardedCall call) {
    Binding binding = bindings.get(KeyLayout.bucket(call.key()));
    Proposal running = proposals.get(ByteBuffer.wrap(call.key()));
    if (binding == null || handover.isMisdirected(call.key(), call.topologyVersion())) {
      reject(call, Rejection.OTHER_EPOCH, Message.NO_CULPRIT);
    } else if (call.swap().isOverdue(coordinator.now)) {
      // Its prepare round would only disturb the proposer to which the caller has turned.
      reject(call, Rejection.OVERDUE, Message.NO_CULPRIT);
    } else if (call.swap().isWrite() && reservations.isReserved(call.key())) {
      if (!reservations.tryAddWaiting(call, coordinator.now)) {
        reject(call, Rejection.BUSY, Message.NO_CULPRIT);
      }
    } else if (running != null) {
      running.waiting.add(call);
    } else if (isStopping) {
      reject(call, Rejection.STOPPING, Message.NO_CULPRIT);
    } else if (handover.isPending(call.key())) {
      deferred.add(call);
    } else {
      begin(binding, call.key(), List.of(call), List.of());
    }
  }

  /** Empties a list of calls, and dispatches them. Some may return to the same list. */
  private void dispatchAgain(List<ForwardedCall> calls) {
    List<ForwardedCall> taken = List.copyOf(calls);
    calls.clear();
    taken.forEach(this::dispatch);
  }

  private static @Nullable Swap swapOf(Message request) {
    try {
      Swap swap = Swap.read(request.body());
      return swap.next() != null && swap.next().hasSiblings() ? null : swap;
    } catch (CodecException e) {
      return null;
    }
  }

  private void begin(
      Binding binding, byte[] key, List<ForwardedCall> batch, List<ForwardedCall> waiting) {
    Proposal proposal = new Proposal(coordinator, binding, key, batch);
    proposal.waiting.addAll(waiting);
    proposals.put(ByteBuffer.wrap(key), proposal);
    coordinator.begin(proposal);
  }

  /**
   * Responds to the calls of a proposal, and begins the next one for its key. If there was no room
   * for a new value, the reads and deletions of the batch get a proposal of their own.
   */
  void ended(Proposal proposal, @Nullable Throwable failure) {
    proposals.remove(ByteBuffer.wrap(proposal.key));
    outgoing.remove(proposal);
    coordinator.admission.shrink(proposal.reservedBytes);
    boolean lacksCapacity = failure instanceof OverloadedException && proposal.growthBytes() > 0;
    List<ForwardedCall> toRetry = new ArrayList<>();
    for (int i = 0; i < proposal.batch.size(); i++) {
      ForwardedCall call = proposal.batch.get(i);
      if (failure == null && proposal.verdicts.get(i).outcome() == Proposal.Outcome.OVERDUE) {
        reject(call, Rejection.OVERDUE, Message.NO_CULPRIT);
      } else if (failure == null) {
        respond(call, proposal.verdicts.get(i));
      } else if (proposal.mayHaveApplied(i)) {
        reject(call, Rejection.UNDECIDED, Message.NO_CULPRIT); // The caller must not repeat it.
      } else if (lacksCapacity && call.swap().growthBytes() == 0) {
        toRetry.add(call);
      } else {
        reject(call, proposal, failure);
      }
    }
    if (failure instanceof NotEnoughReplicasException) {
      // The next proposal would fail too, and its callers still have time for another proposer.
      proposal.waiting.forEach(call -> reject(call, proposal, failure));
    } else if (isStopping || reservations.isReserved(proposal.key)) {
      dispatchAgain(toRetry);
      dispatchAgain(proposal.waiting);
    } else if (!toRetry.isEmpty()) {
      begin(proposal.binding, proposal.key, toRetry, proposal.waiting);
    } else if (!proposal.waiting.isEmpty()) {
      begin(proposal.binding, proposal.key, proposal.waiting, List.of());
    }
  }

  private void respond(ForwardedCall call, Proposal.Verdict verdict) {
    // Only a read or a write that has lost needs the value.
    Cell found = verdict.isApplied() ? Cell.tombstone() : verdict.found();
    if (found.length > Operation.OVERHEAD_BYTES
        && coordinator.links.isCongested(call.sender().name)) {
      reject(call, Rejection.BUSY, Message.NO_CULPRIT);
      return;
    }
    if (call.swap().isWrite() && !isStopping) {
      if (verdict.isApplied()) {
        reservations.onWon(call, coordinator.now);
      } else {
        reservations.onLost(call, coordinator.now);
      }
    }
    coordinator.admission.shrink(call.bytes());
    ByteOutput batch = coordinator.links.to(call.sender(), Lane.COORDINATOR, found.length);
    Message.write(batch, MessageType.OK, call.number(), null, verdict.isApplied() ? 1 : 0, found);
  }

  /** Rejects a call on which a failed proposal had no effect. */
  private void reject(ForwardedCall call, Proposal proposal, Throwable failure) {
    Rejection reason = proposal.rejection;
    Member culprit = topology.member(proposal.rejecter);
    if (reason == Rejection.FULL
        || reason == Rejection.DISK_FULL
        || reason == Rejection.PREEMPTED) {
      reject(call, reason, culprit == null ? Message.NO_CULPRIT : culprit.id());
    } else {
      reject(
          call,
          failure instanceof OverloadedException ? Rejection.BUSY : Rejection.NO_QUORUM,
          Message.NO_CULPRIT);
    }
  }

  private void reject(ForwardedCall call, Rejection reason, int culprit) {
    coordinator.admission.shrink(call.bytes());
    reject(call.sender(), call.number(), reason, culprit);
  }

  private void reject(Neighbor sender, long call, Rejection reason, int culprit) {
    Message.reject(
        coordinator.links.to(sender, Lane.COORDINATOR, /* size= */ 0), call, culprit, reason);
  }
}
