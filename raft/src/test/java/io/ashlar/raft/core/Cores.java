package io.ashlar.raft.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Single members in a given state. The test plays the others by hand. */
final class Cores {
  private Cores() {}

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
    return new RaftCore(CoreOptions.of(self, members), stored, new Random(self));
  }

  /** Returns member 1 as the leader of the term after the stored one, its first entry durable. */
  static RaftCore leader(int members, StoredState stored) {
    return leader(CoreOptions.of(1, members), stored);
  }

  static RaftCore leader(CoreOptions options, StoredState stored) {
    RaftCore core = new RaftCore(options, stored, new Random(1));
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
