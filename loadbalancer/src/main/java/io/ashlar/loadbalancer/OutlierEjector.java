package io.ashlar.loadbalancer;

import io.ashlar.loadbalancer.health.OutlierRules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Ejects members whose calls fail, and readmits them. Guarded by the balancer's lock.
 *
 * <p>A member goes through the phases in service, ejected, on trial, and in service again; {@link
 * OutlierRules} has the conditions.
 *
 * <p>A failed call triggers an evaluation of only its own member. To keep that cost independent of
 * the number of members, the count of ejected members is maintained incrementally.
 */
final class OutlierEjector {
  private enum Phase {
    IN_SERVICE,
    EJECTED,
    ON_TRIAL
  }

  /** The record of a member. */
  private static final class EjectionState {
    private final Member member;
    private final CallWindow window;
    private Phase phase = Phase.IN_SERVICE;

    /** Past ejections that still lengthen the next one. */
    private int ejections;

    /** The end of the ejection; in service, when the number of ejections is reduced. */
    private long until;

    EjectionState(Member member) {
      this.member = member;
      window = new CallWindow(member);
    }
  }

  private OutlierRules rules;
  private OutlierDetector detector;
  private final HealthTracker log;
  private long sliceNanos;

  /** In the order of the members. */
  private List<EjectionState> standings = List.of();

  private Map<Member, EjectionState> byMember = Map.of();

  /** Members that are ejected or on trial. */
  private int out;

  /** Where the last healthy member was found. */
  private int healthy;

  private long nextSlice;
  private boolean hasStandbys;

  OutlierEjector(OutlierRules rules, HealthTracker log, long now) {
    this.rules = rules;
    this.detector = new OutlierDetector(rules);
    this.log = log;
    this.sliceNanos = sliceNanos(rules);
    this.nextSlice = now + sliceNanos;
  }

  private static long sliceNanos(OutlierRules rules) {
    return Math.max(1, rules.window().toNanos() / CallWindow.SLICES);
  }

  /** Changes the rules. Current ejections and trials continue. */
  void setRules(OutlierRules next, long now) {
    rules = next;
    detector = new OutlierDetector(next);
    sliceNanos = sliceNanos(next);
    nextSlice = now + sliceNanos;
  }

  /** See {@link io.ashlar.loadbalancer.policy.BalancingPolicy#hasStandbys}. */
  void setStandbys(boolean present) {
    hasStandbys = present;
  }

  /** Sets the members to judge, and forgets the records of all others. */
  void follow(List<Member> members, long now) {
    Map<Member, EjectionState> known = byMember;
    Map<Member, EjectionState> present = new LinkedHashMap<>();
    out = 0;
    for (Member member : members) {
      EjectionState standing = known.get(member);
      present.put(member, standing == null ? new EjectionState(member) : standing);
      out += standing == null || standing.phase == Phase.IN_SERVICE ? 0 : 1;
    }
    for (Member member : known.keySet()) {
      if (!present.containsKey(member)) {
        member.endTrial(); // it may return while it has running calls
        member.ignoreCallsBefore(now);
        member.clear(HealthReason.EJECTED);
      }
    }
    byMember = present;
    standings = List.copyOf(present.values());
    healthy = 0;
  }

  /** Judges one member in constant time. Returns whether its health has changed. */
  boolean judge(Member member, long now) {
    EjectionState standing = byMember.get(member);
    if (standing == null) {
      return false;
    }
    boolean changed = judgePast(standing, now);
    return ejectFailing(standing, now) || changed;
  }

  /** Judges all members. Returns whether the health of any of them has changed. */
  boolean judgeAll(long now) {
    boolean changed = false;
    for (EjectionState standing : standings) {
      changed |= judgePast(standing, now);
      changed |= ejectFailing(standing, now);
    }
    long late = now - nextSlice;
    if (late >= 0) {
      // Without calls this method is not called, but time passes: old calls must not count now.
      for (long missed = Math.min(CallWindow.SLICES, late / sliceNanos); missed > 0; missed--) {
        standings.forEach(standing -> standing.window.nextSlice());
      }
      changed |= ejectOutliers(now);
      standings.forEach(standing -> standing.window.nextSlice());
      nextSlice = now + sliceNanos;
    }
    return changed;
  }

  /** Ends ejections and trials that are complete. */
  private boolean judgePast(EjectionState standing, long now) {
    Member member = standing.member;
    switch (standing.phase) {
      case IN_SERVICE -> {
        if (standing.ejections > 0 && now - standing.until >= 0) {
          standing.ejections--;
          standing.until = now + rules.baseEjection().toNanos();
        }
        return false;
      }
      case EJECTED -> {
        if (now - standing.until < 0) {
          return false;
        }
        standing.phase = Phase.ON_TRIAL;
        standing.window.reset();
        member.beginTrial(now);
        return log.clear(member, HealthReason.EJECTED, "on trial");
      }
      case ON_TRIAL -> {
        member.acceptLongCall(now, rules.baseEjection().toNanos());
        if (member.trial() < 0) {
          if (hasOtherHealthy(standing)) {
            return eject(standing, "failed on trial", now);
          }
          member.beginTrial(now);
        }
        // A backup or a drained member gets no calls, and must not count as ejected forever.
        boolean isIdle = member.isIdleOnTrial(now, rules.baseEjection().toNanos());
        if (member.trial() < rules.trialCalls() && !isIdle) {
          return false;
        }
        standing.phase = Phase.IN_SERVICE;
        out--;
        standing.until = now + rules.baseEjection().toNanos();
        member.endTrial();
        return true;
      }
    }
    throw new AssertionError(standing.phase);
  }

  private boolean ejectFailing(EjectionState standing, long now) {
    int failures = standing.member.consecutiveFailures();
    return rules.consecutiveFailures() > 0
        && failures >= rules.consecutiveFailures()
        && isBelowLimit()
        && tryEject(standing, failures + " failures in a row", now);
  }

  private boolean ejectOutliers(long now) {
    List<@Nullable String> reasons =
        detector.reasons(standings.stream().map(standing -> standing.window.calls()).toList());
    boolean changed = false;
    for (int i = 0; i < reasons.size(); i++) {
      String reason = reasons.get(i);
      changed |= reason != null && isBelowLimit() && tryEject(standings.get(i), reason, now);
    }
    return changed;
  }

  private boolean tryEject(EjectionState standing, String reason, long now) {
    return standing.phase == Phase.IN_SERVICE
        && hasOtherHealthy(standing)
        && eject(standing, reason, now);
  }

  /**
   * One member may always be out, however few there are. With standbys there is no limit, because
   * it would prevent the failover.
   */
  private boolean isBelowLimit() {
    return hasStandbys || out == 0 || out + 1 <= rules.maxEjectedShare() * standings.size();
  }

  /**
   * The last healthy member is never ejected, because a bad response is better than none. The
   * search usually needs one step, because it begins where the last healthy member was found.
   */
  private boolean hasOtherHealthy(EjectionState candidate) {
    for (int tried = 0; tried < standings.size(); tried++) {
      EjectionState other = standings.get(healthy);
      if (other != candidate && canReplace(other, candidate)) {
        return true;
      }
      healthy = (healthy + 1) % standings.size();
    }
    return false;
  }

  /**
   * A member on trial may still be dead, so it must pass before it replaces one in service. A
   * backup cannot wait for that, because it gets no calls until the ejection.
   */
  private static boolean canReplace(EjectionState other, EjectionState candidate) {
    Endpoint endpoint = other.member.endpoint();
    boolean isLessProven = other.phase == Phase.ON_TRIAL && candidate.phase == Phase.IN_SERVICE;
    boolean isBackup = endpoint.priority() > candidate.member.endpoint().priority();
    return other.member.health() == HealthState.HEALTHY
        && endpoint.weight() > 0
        && (!isLessProven || isBackup);
  }

  private boolean eject(EjectionState standing, String reason, long now) {
    out += standing.phase == Phase.IN_SERVICE ? 1 : 0;
    standing.member.endTrial();
    standing.phase = Phase.EJECTED;
    long base = rules.baseEjection().toNanos();
    long longest = rules.maxEjection().toNanos();
    if (base * standing.ejections < longest) {
      standing.ejections++; // beyond that, more would only last longer
    }
    standing.until = now + Math.min(longest, base * standing.ejections);
    return log.raise(standing.member, HealthReason.EJECTED, reason);
  }
}
