package io.ashlar.loadbalancer;

import io.ashlar.resilience.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Judges the errors of one member by {@linkplain PeerComparison comparing it with its peers}, so
 * that errors which all members share cancel out. It answers two questions:
 *
 * <ul>
 *   <li><b>Should policies avoid the member?</b> Error replies and failures both count. Moderate
 *       evidence is enough for an {@link ErrorPenalty}, because a few successes lift it.
 *   <li><b>Should its circuit breaker see a failure?</b> It should, unless the peers fail too. Then
 *       it takes strong evidence, because repeated ejections last for many seconds.
 * </ul>
 *
 * <p>Thread-safe without a lock. Of two simultaneous updates one may be lost, which only makes the
 * sample smaller. While all calls succeed, nothing is allocated.
 */
final class OutlierDetector {
  private static final double EVIDENCE_FOR_EXCESS = 5;
  private static final double EVIDENCE_FOR_PENALTY = 8;
  private static final double EVIDENCE_FOR_EJECTION = 12;

  /**
   * An error is far worse than a wait: a member with 30% of errors costs about eight times as much.
   */
  private static final int PENALTY_EXPONENT = 6;

  private static final double MAX_PENALTY = 1e6;

  /** A higher rate of errors either earns a penalty, or is shared by the peers. */
  private static final double MAX_UNPROVEN_RATE = 0.25;

  /** Peers that fail less often than this do not open a circuit by chance. */
  private static final double MIN_SHARED_RATE = 0.1;

  private static final int MIN_RECURRENCES = 3;

  /** A member with a higher rate of failures does not end a panic on its own. */
  private static final double MAX_RATE_TO_END_PANIC = 0.6;

  /** A member is stalled if this many calls get no reply for this multiple of its latency. */
  private static final int STALLED_CALLS = 8;

  private static final int STALLED_LATENCIES = 2;

  private final Member member;
  private final ClusterContext cluster;

  /** The calls that the policy has chosen. Error replies and failures are bad. */
  private volatile OutcomeHistory errors = OutcomeHistory.EMPTY;

  /**
   * The same calls, but an error reply that the breaker counts as a success, such as a 404, is
   * good.
   */
  private volatile OutcomeHistory serverErrors = OutcomeHistory.EMPTY;

  /** The first attempts that count for a circuit breaker. Only failures are bad. */
  private volatile OutcomeHistory failures = OutcomeHistory.EMPTY;

  private volatile @Nullable ErrorPenalty penalty;

  private volatile boolean hasExcessErrors;

  /** When the member last replied or was idle. Its readers tolerate an outdated value. */
  private int progressTick;

  OutlierDetector(Member member, ClusterContext cluster) {
    this.member = member;
    this.cluster = cluster;
  }

  /** See {@link Member#errorPenalty}. */
  double costFactor() {
    ErrorPenalty current = penalty;
    if (current != null && !current.allowsTrial(cluster)) {
      return current.factor();
    }
    if (member.inFlight() == 0) {
      return 1;
    }
    // Errors tend to end early, so even a few make a member look less busy than it is.
    return 1 / (1 - Math.min(errors.badRate(PeerComparison.LONG_WINDOW), MAX_UNPROVEN_RATE));
  }

  /** See {@link Member#hasExcessErrors}. */
  boolean hasExcessErrors() {
    return hasExcessErrors;
  }

  /** Notes that the policy has chosen the member for a call, which may be a trial. */
  void onChosen() {
    cluster.countCall();
    if (member.inFlight() == 1) {
      noteProgress(cluster.tick());
    }
    ErrorPenalty current = penalty;
    if (current != null && current.allowsTrial(cluster)) {
      penalty = current.afterTrialBegan(member);
    }
  }

  void record(Outcome outcome, boolean isErrorReply, CallOrigin origin, int now) {
    if (outcome == Outcome.NONE && !isErrorReply) {
      return;
    }
    noteProgress(now);
    OutcomeHistory history = failures;
    if (origin != CallOrigin.RETRY
        && outcome != Outcome.NONE
        && history.isChangedBy(outcome.isFailure())) {
      failures = history.plus(outcome.isFailure(), now);
    }
    if (origin != CallOrigin.CHOSEN) {
      return;
    }
    boolean isServerError = outcome != Outcome.SUCCESS;
    history = serverErrors;
    if (history.isChangedBy(isServerError)) {
      serverErrors = history.plus(isServerError, now);
    }
    if (isErrorReply || isServerError) {
      recordError(now);
    } else {
      recordSuccess(now);
    }
  }

  private void noteProgress(int now) {
    if (progressTick != now) {
      progressTick = now;
    }
  }

  /** A member that has stopped replying has no errors either, but that does not make it better. */
  private boolean isStalled(int now) {
    if (member.inFlight() < STALLED_CALLS) {
      return false;
    }
    long latencyNanos = (long) member.latencyNanos();
    return latencyNanos > 0
        && PackedEwma.age(now, progressTick) > STALLED_LATENCIES * PackedEwma.ticks(latencyNanos);
  }

  private void recordSuccess(int now) {
    OutcomeHistory history = errors;
    if (history.isChangedBy(false)) {
      errors = history.plus(false, now);
      if (errors.bits() == 0) {
        hasExcessErrors = false;
      }
    }
    ErrorPenalty current = penalty;
    if (current != null) {
      penalty = current.afterSuccess();
    }
  }

  /**
   * The penalty is set when the error happens. If it followed the peers' later calls, the first
   * member to succeed after a burst of bad requests would make all others look broken.
   */
  private void recordError(int now) {
    OutcomeHistory history = errors;
    errors = history.plus(true, now);
    List<Member> peers = cluster.peers().serving();
    PeerComparison comparison = compare(peers, each -> each.errors);
    double factor = penaltyFactor(comparison);
    boolean isExcess = comparison.leadOfBestPeer(EVIDENCE_FOR_EXCESS) > 1;
    if (serverErrors.bits() != 0) { // Many ordinary 404s would hide these.
      PeerComparison ofServerErrors = compare(peers, each -> each.serverErrors);
      factor = Math.max(factor, penaltyFactor(ofServerErrors));
      isExcess |= ofServerErrors.leadOfBestPeer(EVIDENCE_FOR_EXCESS) > 1;
    }
    hasExcessErrors = isExcess;
    penalty =
        factor > 1
            ? ErrorPenalty.afterError(penalty, factor, comparison.sharedRate(), member)
            : null;
  }

  private static double penaltyFactor(PeerComparison comparison) {
    double rate = Math.max(comparison.sharedRate(), comparison.lowestCurrentRate());
    double byStreak = Math.exp(comparison.streakEvidence(rate) - EVIDENCE_FOR_PENALTY);
    double byRate = Math.pow(comparison.leadOfBestPeer(EVIDENCE_FOR_PENALTY), PENALTY_EXPONENT);
    return Math.min(Math.max(byStreak, byRate), MAX_PENALTY);
  }

  /** Returns whether the member has failures, but not clearly more than its healthy peers have. */
  boolean failsLikeItsPeers() {
    return member.totals().failed() > 0 && isAlike(compareFailures());
  }

  /**
   * Returns whether a failure should be kept from the circuit breaker. That takes a peer whose
   * failures keep recurring, so that a past outage of one server does not delay the ejection of the
   * next.
   */
  boolean excusesFailure() {
    PeerComparison comparison = compareFailures();
    return isAlike(comparison)
        && comparison.peers().stream().anyMatch(peer -> peer.recoveries() >= MIN_RECURRENCES);
  }

  /**
   * The last member that works is compared with its own past. Ejecting it by chance would start a
   * panic, which sends calls to the dead ones. A panic in which most calls fail goes on, because it
   * spreads the load.
   */
  private PeerComparison compareFailures() {
    PeerComparison comparison = compare(cluster.peers().healthy(), OutlierDetector::failureHistory);
    OutcomeHistory own = comparison.own();
    boolean works =
        own.recoveries() >= MIN_RECURRENCES
            && (member.isHealthy()
                || own.badRate(PeerComparison.LONG_WINDOW) < MAX_RATE_TO_END_PANIC);
    return works && comparison.peers().stream().allMatch(OutcomeHistory::hasOnlyBadCalls)
        ? new PeerComparison(own, List.of(own.beforeStreak()))
        : comparison;
  }

  /**
   * Returns the history by which this member is compared, as the subject or as a peer. If all its
   * recorded calls were server errors, it has no failures, but it does not work either. An
   * overloaded peer must not be ejected in its favor.
   */
  private OutcomeHistory failureHistory() {
    OutcomeHistory history = serverErrors;
    return history.hasOnlyBadCalls() ? history : failures;
  }

  /** A backup or another zone must get its chance until it has shown the same failure. */
  private boolean hasPromisingStandby() {
    PeerGroup group = cluster.peers();
    int window = PeerComparison.LONG_WINDOW;
    return group.healthy().stream()
        .filter(peer -> group.isStandbyFor(peer, member))
        .map(peer -> peer.outlierDetector().failures.at(cluster.tick()))
        .anyMatch(history -> history.badCalls(window) < MIN_SHARED_RATE * window);
  }

  private boolean isAlike(PeerComparison comparison) {
    double sharedRate = comparison.sharedRate();
    if (comparison.own().size() == 0 || sharedRate < MIN_SHARED_RATE || hasPromisingStandby()) {
      return false;
    }
    return comparison.streakEvidence(sharedRate) < EVIDENCE_FOR_EJECTION
        && comparison.leadOfBestPeer(EVIDENCE_FOR_EJECTION) == 1;
  }

  /** Returns whether the latest first attempt has failed. */
  boolean hasJustFailed() {
    return failures.streak() > 0;
  }

  /** Forgets an outage that is over, so that it does not excuse the failures of other members. */
  void reset() {
    failures = OutcomeHistory.EMPTY;
    errors = OutcomeHistory.EMPTY;
    serverErrors = OutcomeHistory.EMPTY;
    hasExcessErrors = false;
    penalty = null;
  }

  private PeerComparison compare(
      List<Member> peers, Function<OutlierDetector, OutcomeHistory> history) {
    int now = cluster.tick();
    List<OutcomeHistory> others = new ArrayList<>(peers.size());
    for (Member peer : peers) {
      if (!peer.equals(member) && !peer.outlierDetector().isStalled(now)) {
        others.add(history.apply(peer.outlierDetector()).at(now));
      }
    }
    return new PeerComparison(history.apply(this).at(now), others);
  }
}
