package io.ashlar.loadbalancer;

import java.util.List;

/**
 * Tests whether a member has more bad calls than its peers, or has only been unlucky.
 *
 * <p>A rate alone cannot tell. If 45% of all calls fail, eight of the last ten fail every few dozen
 * calls. So the tests return their <em>evidence</em>, a log-likelihood ratio: chance alone produces
 * evidence of x about once in e<sup>x</sup> calls. Three bad calls in a row are strong evidence
 * among peers that have none, whereas it takes over a hundred if 90% of all calls are bad.
 *
 * @param own the history of the member
 * @param peers the histories of other members
 */
record PeerComparison(OutcomeHistory own, List<OutcomeHistory> peers) {
  /** The number of recent calls that are compared to detect a large difference quickly. */
  static final int SHORT_WINDOW = 16;

  /** The number of recent calls that are compared to detect a small difference. */
  static final int LONG_WINDOW = OutcomeHistory.CAPACITY;

  /** A peer with few calls shows a new problem only in its latest ones. */
  private static final int LATEST_CALLS = 8;

  // Imaginary calls, which keep an estimate from few calls away from 0 and 1.
  private static final double PRIOR_BAD_CALLS = 0.25;
  private static final double PRIOR_CALLS = 3;

  /**
   * Returns the rate of bad calls among peers that work, above 0 and below 1. Their current streaks
   * are left out, so that dead servers do not excuse each other.
   */
  double sharedRate() {
    return Math.max(sharedRate(SHORT_WINDOW), sharedRate(LONG_WINDOW));
  }

  private double sharedRate(int window) {
    double badCalls = PRIOR_BAD_CALLS;
    double calls = PRIOR_CALLS;
    for (OutcomeHistory peer : peers) {
      OutcomeHistory working = peer.beforeStreak();
      badCalls += working.badCalls(window);
      calls += working.calls(window);
    }
    return badCalls / calls;
  }

  /**
   * Returns the lowest rate of bad calls that any peer has right now, or 1 without peers. It
   * follows a burst of bad requests immediately.
   */
  double lowestCurrentRate() {
    double lowest = 1;
    for (OutcomeHistory peer : peers) {
      double rateOfStreak = peer.streak() / (peer.streak() + 1.0);
      lowest = Math.min(lowest, Math.max(rateOfStreak, peer.badRate(LATEST_CALLS)));
    }
    return lowest;
  }

  /**
   * Returns the evidence of the member's consecutive bad calls, if its peers have the given rate.
   */
  double streakEvidence(double peerRate) {
    return evidence((double) own.streak(), /* ownRate= */ 1, LONG_WINDOW, peerRate);
  }

  /**
   * Returns the best peer's rate of good calls, divided by the member's rate of good calls. Returns
   * 1 if the evidence for a difference is below {@code minEvidence}. The result may be infinite.
   */
  double leadOfBestPeer(double minEvidence) {
    return Math.max(
        leadOfBestPeer(SHORT_WINDOW, minEvidence), leadOfBestPeer(LONG_WINDOW, minEvidence));
  }

  private double leadOfBestPeer(int window, double minEvidence) {
    OutcomeHistory best = bestPeer(window);
    double ownRate = own.badRate(window);
    double peerRate = currentRate(best, window);
    boolean isBetter =
        peerRate < ownRate
            && evidence(own.calls(window), ownRate, best.calls(window), peerRate) >= minEvidence;
    return isBetter ? (1 - peerRate) / (1 - ownRate) : 1;
  }

  /** This is the G-test, which compares one rate for both samples with a rate for each. */
  private static double evidence(
      double ownCalls, double ownRate, double peerCalls, double peerRate) {
    double commonRate = (ownCalls * ownRate + peerCalls * peerRate) / (ownCalls + peerCalls);
    return (ownCalls + peerCalls) * entropy(commonRate)
        - ownCalls * entropy(ownRate)
        - peerCalls * entropy(peerRate);
  }

  private OutcomeHistory bestPeer(int window) {
    OutcomeHistory best = OutcomeHistory.EMPTY;
    double mostGoodCalls = 0;
    for (OutcomeHistory peer : peers) {
      double goodCalls = peer.calls(window) * (1 - currentRate(peer, window));
      if (goodCalls > mostGoodCalls) {
        mostGoodCalls = goodCalls;
        best = peer;
      }
    }
    return best;
  }

  private static double currentRate(OutcomeHistory peer, int window) {
    return Math.max(peer.badRate(window), peer.badRate(LATEST_CALLS));
  }

  private static double entropy(double rate) {
    return rate <= 0 || rate >= 1 ? 0 : -rate * Math.log(rate) - (1 - rate) * Math.log(1 - rate);
  }
}
