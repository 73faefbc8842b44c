package io.ashlar.raft.engine;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.network.peer.PeerStatus;
import io.ashlar.raft.core.MemberStatus;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.wire.Change;
import io.ashlar.raft.wire.Handshake;
import io.ashlar.raft.wire.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out membership changes on the leader, both automatic ones and those that operators
 * request. It admits new incarnations as learners, promotes learners that have caught up, and
 * raises the group's version.
 *
 * <p>All progress is in the replicated membership, so the next leader continues a change. Confined
 * to the event loop.
 */
final class Reconfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(Reconfiguration.class);
  static final Reply DONE = Reply.ok(Reply.NO_INDEX, new byte[0]);

  private final String label;
  private final RaftCore core;
  private final Network network;
  private final CatchUpRounds rounds;

  /** Whether the next tick must look for a membership change. */
  private boolean isDue;

  Reconfiguration(RaftSettings settings, RaftCore core, Network network) {
    this.label = settings.label();
    this.rounds = new CatchUpRounds(settings.ticker(), settings.electionTimeout());
    this.core = core;
    this.network = network;
  }

  /** Makes the next tick look for work, because the role, the membership or a peer has changed. */
  void wake() {
    isDue = true;
  }

  boolean isDue() {
    return isDue;
  }

  /** Appends the next membership, if one is due. Called at each tick. */
  void tick() {
    if (isDue && core.canChangeMembership()) {
      Membership current = core.membership();
      List<Integer> learners =
          current.members().stream()
              .filter(member -> member.status() == Member.Status.STAGING)
              .map(Member::id)
              .toList();
      rounds.advance(learners, core.term(), core.commitIndex());
      Membership next = withPromotion(current);
      next = next.equals(current) ? withConnectedIncarnations(current) : next;
      isDue = !learners.isEmpty();
      if (!next.equals(current)) {
        append(next);
      }
    }
  }

  private void append(Membership next) {
    long index = core.changeMembership(next);
    LOG.info(
        "{} changes the membership at entry {} to version {} with {}",
        label,
        index,
        next.version(),
        next.members().stream().map(member -> member.name() + " " + member.status()).toList());
  }

  private Membership withPromotion(Membership current) {
    for (MemberStatus peer : core.status().peers()) {
      Member learner = Objects.requireNonNull(current.find(peer.member()));
      if (rounds.hasCaughtUp(learner.id(), peer.matchIndex())) {
        Membership next =
            without(
                current,
                member ->
                    member.id() != learner.id()
                        && (member.name().equals(learner.name())
                            || member.name().equals(learner.replaces())));
        next = with(next, learner, learner.withStatus(Member.Status.INCOMING));
        if (next.isQuorum(network::isLive)) {
          return next;
        }
      }
    }
    return current;
  }

  /** Binds names to the incarnations that are connected, and updates addresses and the version. */
  private Membership withConnectedIncarnations(Membership current) {
    Membership next = current;
    int version = Integer.MAX_VALUE;
    for (Member member : current.members()) {
      Handshake peer =
          member.id() == network.id()
              ? network.handshakeFor("")
              : network.connected().get(member.name());
      // The version of a disconnected member is unknown, so it blocks an upgrade.
      version = Math.min(version, peer == null ? 0 : peer.version());
      if (peer == null || peer.version() < current.version()) {
        continue;
      }
      if (peer.id() == member.id()) {
        next =
            with(
                next,
                member,
                new Member(
                    member.id(),
                    member.name(),
                    peer.address(),
                    member.status(),
                    member.replaces()));
      } else if (!member.isVoter() && current.isVoter(peer.id())) {
        // The voter is back, so the learner that was to replace it is a twin (see isSilent).
        next = without(next, member::equals);
      } else if (current.find(peer.id()) == null
          && isSilent(member.id())
          && isNewest(current, member)) {
        Member.Status status = member.isVoter() ? Member.Status.STAGING : member.status();
        Member successor =
            new Member(peer.id(), member.name(), peer.address(), status, member.replaces());
        next = with(next, member.isVoter() ? null : member, successor);
      }
    }
    return new Membership(
        current.clusterId(), Math.max(version, current.version()), next.members());
  }

  /**
   * Returns whether no peer is connected to an incarnation. A <i>twin</i>, which is a second
   * process with the same name, may reach the leader first. It must not evict an incarnation that
   * other members can still reach.
   */
  private boolean isSilent(int id) {
    return network.connected().values().stream().noneMatch(peer -> peer.connected().contains(id));
  }

  private static boolean isNewest(Membership membership, Member member) {
    return member.equals(newest(membership, member.name()));
  }

  private static @Nullable Member newest(Membership membership, String name) {
    return membership.members().stream()
        .filter(member -> member.name().equals(name))
        .reduce((first, second) -> second)
        .orElse(null);
  }

  /**
   * Returns a membership in which {@code member} replaces {@code old}, or is added if {@code old}
   * is null.
   */
  private static Membership with(Membership membership, @Nullable Member old, Member member) {
    List<Member> members = new ArrayList<>(membership.members());
    if (old == null) {
      members.add(member);
    } else {
      members.set(members.indexOf(old), member);
    }
    return membership.withMembers(members);
  }

  /**
   * Returns a membership in which the matching learners are removed, and the matching voters are
   * marked as outgoing.
   */
  private static Membership without(Membership membership, Predicate<Member> leaves) {
    return membership.withMembers(
        membership.members().stream()
            .filter(member -> member.isVoter() || !leaves.test(member))
            .map(member -> leaves.test(member) ? member.withStatus(Member.Status.OUTGOING) : member)
            .toList());
  }

  /** Returns whether this member knows that it was removed. No leader talks to it after that. */
  boolean hasLeft() {
    return core.membershipIndex() <= core.commitIndex()
        && core.membership().find(network.id()) == null;
  }

  /** Returns whether a change is the one that has removed this member. */
  boolean hasLeftBy(Change change) {
    Membership current = core.membership();
    Member member = newest(current, change.name());
    boolean isDone =
        change.type() == Change.Type.REMOVE
            ? member == null
            : !change.replaces().isEmpty()
                && newest(current, change.replaces()) == null
                && member != null
                && member.isVoter();
    return isDone && hasLeft() && change.isRetry() && core.membershipIndex() > change.basis();
  }

  /** Starts a change or reports its progress. Only a final reply ends the client's retries. */
  Reply handle(Change change) {
    if (!core.canChangeMembership()) {
      return Reply.of(Reply.Status.RETRY, "another change is in progress");
    } else if (!change.isRetry() && isOutdated(change) && change.type() != Change.Type.TRANSFER) {
      // Tells the client which membership index to use as the basis of its change.
      return new Reply(Reply.Status.RETRY, core.membershipIndex(), new byte[0]);
    }
    Membership current = core.membership();
    Member member = newest(current, change.name());
    if (change.type() == Change.Type.ADD_VOTER || change.type() == Change.Type.ADD_LEARNER) {
      return add(change, current, member);
    } else if (member == null) {
      return change.type() == Change.Type.REMOVE && change.isRetry()
          ? DONE
          : unknown(change.name());
    } else if (change.type() == Change.Type.TRANSFER) {
      return transfer(member);
    } else if (isOutdated(change)) {
      return overtaken(change);
    }
    Membership next = without(current, other -> other.name().equals(change.name()));
    if (!next.isQuorum(network::isLive)) {
      return rejected("without " + change.name() + ", the voters would have no live majority");
    }
    append(next);
    return inProgress(change.name() + " is being removed");
  }

  private Reply add(Change change, Membership current, @Nullable Member member) {
    String name = change.name();
    Member.Status status =
        change.type() == Change.Type.ADD_VOTER ? Member.Status.STAGING : Member.Status.LEARNER;
    boolean replaces = newest(current, change.replaces()) != null;
    if (member == null && !replaces && !change.replaces().isEmpty()) {
      return unknown(change.replaces());
    } else if (member == null
        || (member.status() == Member.Status.LEARNER && status != member.status())) {
      if (isOutdated(change)) {
        return overtaken(change);
      } else if (current.members().size() >= RaftSettings.MAX_MEMBERS) {
        return rejected("the group has " + RaftSettings.MAX_MEMBERS + " members already");
      } else if (member == null
          && current.members().stream()
              .anyMatch(other ->
                  other.address().equals(change.address())
                      && !other.name().equals(change.replaces()))) {
        return rejected("another member has the address " + change.address());
      }
      append(
          with(
              current,
              member,
              new Member(
                  member == null ? NO_MEMBER : member.id(),
                  name,
                  change.address(),
                  status,
                  change.replaces())));
    } else if ((!change.isRetry() || member.id() == NO_MEMBER)
        && !member.address().equals(change.address())) {
      return rejected(name + " is a member already, at " + member.address());
    } else if (status == Member.Status.LEARNER) {
      return member.status() == status ? DONE : rejected(name + " is a voter already");
    } else if (replaces && !member.replaces().equals(change.replaces())) {
      return rejected(name + " is a member already: remove " + change.replaces() + " instead");
    } else if (member.isVoter()) {
      return DONE;
    }
    return inProgress(name + " " + pendingReason(name) + "; remove it to cancel the change");
  }

  private boolean isOutdated(Change change) {
    return change.basis() != core.membershipIndex();
  }

  private static Reply overtaken(Change change) {
    return rejected(
        "the change of "
            + change.name()
            + " was cancelled or overtaken by another change: check the members, and retry it if necessary");
  }

  private String pendingReason(String name) {
    Handshake peer = network.connected().get(name);
    if (peer == null) {
      return network.status().stream()
          .filter(link -> link.name().equals(name))
          .map(PeerStatus::state)
          .findFirst()
          .orElse("is not connected");
    }
    return peer.version() < core.membership().version()
        ? "supports only version " + peer.version() + " of " + core.membership().version()
        : "is catching up";
  }

  private Reply transfer(Member member) {
    if (member.id() == network.id()) {
      return DONE;
    }
    if (member.isVoter() && core.tryTransferLeadership(member.id())) {
      return inProgress(member.name() + " is taking over");
    }
    return rejected(member.name() + " is not a voter, or does not respond");
  }

  private Reply unknown(String name) {
    return rejected(
        name
            + " is not among the members "
            + core.membership().members().stream().map(Member::name).toList());
  }

  private static Reply rejected(String reason) {
    return Reply.of(Reply.Status.REJECTED, reason);
  }

  private static Reply inProgress(String state) {
    return Reply.of(Reply.Status.UNKNOWN, state);
  }
}
