package io.ashlar.examples.shop.attack;

/**
 * One way to abuse the shop.
 *
 * @param defence the measure that stops it
 */
record Attack(String name, String defence, Attempt attempt) {
  /**
   * The steps of an attack. If its preparation fails, it throws, so that the attack does not count
   * as stopped.
   */
  interface Attempt {
    Outcome run(Scene scene) throws Exception;
  }

  /**
   * The result of an attack.
   *
   * @param evidence what the attacker has seen
   */
  record Outcome(boolean succeeded, String evidence) {
    /** Returns an outcome that counts as a success if the status is 2xx. */
    static Outcome of(Visitor.Reply reply) {
      return of(reply.status() / 100 == 2, reply);
    }

    static Outcome of(boolean succeeded, Visitor.Reply reply) {
      return new Outcome(succeeded, "status " + reply.status());
    }
  }
}
