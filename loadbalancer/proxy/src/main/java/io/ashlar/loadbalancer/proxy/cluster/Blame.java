package io.ashlar.loadbalancer.proxy.cluster;

import io.ashlar.loadbalancer.Member;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a failed request counts against its server. Thread-safe.
 *
 * <p>A broken or slow page fails on every server. If such failures counted, any client could eject
 * healthy servers. So a failure counts only if another server has served the same target since its
 * last failure. A small direct-mapped table remembers the targets that have failed. A collision
 * only delays a verdict.
 */
public final class Blame {
  private static final int SLOTS = 256;

  /** A target that has failed, and the server that has served it since, if any. */
  private record Suspect(int targetHash, @Nullable Member servedBy) {}

  private final AtomicReferenceArray<@Nullable Suspect> suspects =
      new AtomicReferenceArray<>(SLOTS);

  /** Spares successful requests the hash while nothing has ever failed. */
  private volatile boolean hasSuspects;

  public void onSuccess(String target, Member member) {
    if (hasSuspects) {
      int hash = target.hashCode();
      Suspect suspect = suspects.get(hash & (SLOTS - 1));
      if (suspect != null && suspect.targetHash == hash && suspect.servedBy == null) {
        suspects.set(hash & (SLOTS - 1), new Suspect(hash, member));
      }
    }
  }

  /** Records a failure, and returns whether it counts against the server. */
  public boolean onFailure(String target, Member member) {
    hasSuspects = true;
    int hash = target.hashCode();
    Suspect before = suspects.getAndSet(hash & (SLOTS - 1), new Suspect(hash, null));
    return before != null
        && before.targetHash == hash
        && before.servedBy != null
        && !before.servedBy.equals(member);
  }
}
