package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class VoterTest {
  private static final Voter.LogEnd SAME_LOG = new Voter.LogEnd(10, 3);

  private final Voter voter = new Voter(4, null);

  private boolean vote(String candidate, long term, Voter.LogEnd candidateLog) {
    return voter.vote(candidate, term, candidateLog, SAME_LOG);
  }

  @Test
  void votesForOneCandidateInEachTerm() {
    assertThat(vote("a", 4, SAME_LOG)).as("An equal log is up to date").isTrue();
    assertThat(vote("b", 4, SAME_LOG)).as("A second vote could elect two leaders").isFalse();
    assertThat(vote("a", 4, SAME_LOG)).as("The first response may have been lost").isTrue();
    assertThat(vote("b", 5, SAME_LOG)).as("A new term brings a new vote").isTrue();
  }

  @Test
  void comparesLastTermsBeforeLengths() {
    assertThat(vote("a", 5, new Voter.LogEnd(99, 2)))
        .as("A long log from an older term may lack committed entries")
        .isFalse();
    assertThat(vote("b", 5, new Voter.LogEnd(9, 3)))
        .as("With equal last terms, the shorter log is behind")
        .isFalse();
    assertThat(vote("c", 5, new Voter.LogEnd(8, 4)))
        .as("A newer last term wins, and rejections do not use up the vote")
        .isTrue();
  }

  @Test
  void learnsTheTermOfARejectedCandidate() {
    vote("a", 9, new Voter.LogEnd(1, 1));

    assertThat(vote("b", 8, SAME_LOG)).as("After a request for term 9, term 8 is over").isFalse();
  }

  @Test
  void keepsTheVoteThatItWasCreatedWith() {
    assertThat(new Voter(4, "a").vote("b", 4, SAME_LOG, SAME_LOG))
        .as("The field votedFor says that a has the vote of term 4")
        .isFalse();
  }

  @Test
  void rejectsAnOlderTermEvenForItsOwnCandidate() {
    vote("a", 4, SAME_LOG);

    assertThat(vote("a", 3, SAME_LOG)).as("The request is from a term that is over").isFalse();
    assertThat(voter.currentTerm).as("The current term never decreases").isEqualTo(4);
    assertThat(voter.votedFor).as("A rejected request leaves the vote as it is").isEqualTo("a");
  }

  @Test
  void keepsItsTermAndItsVoteInItsFields() {
    vote("a", 5, new Voter.LogEnd(11, 3));
    assertThat(voter.votedFor)
        .as("With equal last terms, a longer log gets the vote")
        .isEqualTo("a");
    assertThat(vote(new StringBuilder("a").toString(), 5, new Voter.LogEnd(11, 3)))
        .as("A name arrives as a new string each time, so compare it with equals")
        .isTrue();

    vote("b", 6, new Voter.LogEnd(1, 1));
    assertThat(voter.currentTerm).as("A rejected candidate still brings its term").isEqualTo(6);
    assertThat(voter.votedFor).as("No candidate has the vote of the new term yet").isNull();
  }
}
