package io.ashlar.raft.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.protocol.VoteDecision;
import io.ashlar.raft.protocol.VoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Single members in a given state. The test plays the others by hand. */
public final class Cores {
  private Cores() {}

  /** Returns voters with the ids from 1 on. */
  public static Membership voters(int count) {
    return membership("V".repeat(count));
  }

  /** Returns members with the ids from 1 on, each by the initial of its status; a dot is a gap. */
  static Membership membership(String initials) {
    List<Member> members = new ArrayList<>();
    for (int id = 1; id <= initials.length(); id++) {
      for (Member.Status status : Member.Status.values()) {
        if (status.name().charAt(0) == initials.charAt(id - 1)) {
          members.add(new Member(id, "m" + id, "m" + id + ":1", status, ""));
        }
      }
    }
    return new Membership(1, 1, members);
  }

  /** Returns a log in the notation of the paper's figures: one digit for the term of each entry. */
  static List<Entry> log(String terms) {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < terms.length(); i++) {
      entries.add(entry(i + 1, terms.charAt(i) - '0'));
    }
    return entries;
  }

  static Entry entry(long index, long term) {
    return new Entry(index, term, ("command " + index + " of term " + term).getBytes(UTF_8));
  }

  static StoredState stored(long term, String log) {
    return new StoredState(term, 0, 0, 0, log(log));
  }

  static RaftCore follower(int self, int members, StoredState stored) {
    return new RaftCore(CoreOptions.of(self), Cores.voters(members), stored, new Random(self));
  }

  /** Returns member 1 as the leader of the term after the stored one, its first entry durable. */
  static RaftCore leader(int members, StoredState stored) {
    return leader(CoreOptions.of(1), voters(members), stored);
  }

  static RaftCore leader(CoreOptions options, StoredState stored) {
    return leader(options, voters(3), stored);
  }

  static RaftCore leader(CoreOptions options, Membership membership, StoredState stored) {
    RaftCore core = new RaftCore(options, membership, stored, new Random(1));
    tickUntil(core, Role.PRE_CANDIDATE);
    respond(core, true);
    persist(core);
    respond(core, false);
    persist(core);
    return core;
  }

  /** Lets time pass until the member has a role. */
  static void tickUntil(RaftCore core, Role role) {
    for (int ticks = 0; core.role() != role; ticks++) {
      if (ticks > 1_000) {
        throw new AssertionError(role + " expected, but " + core.status());
      }
      core.tick();
    }
  }

  /** Lets all other members agree to a candidacy. */
  static void respond(RaftCore candidate, boolean preVote) {
    long term = preVote ? candidate.term() + 1 : candidate.term();
    for (MemberStatus peer : candidate.status().peers()) {
      candidate.step(new VoteResponse(peer.member(), 1, term, VoteDecision.GRANTED, preVote));
    }
  }

  /** Drains a core, whose disk finishes immediately. */
  static Output persist(RaftCore core) {
    Output output = core.drain();
    Persist persist = output.persist();
    if (persist != null) {
      core.onPersisted(persist.number());
    }
    return output;
  }
}
