package io.ashlar.benchmarks.harness.load;

import io.ashlar.benchmarks.harness.Subject;
import java.util.List;

/**
 * A subject, its server and its client.
 *
 * @param subject the subject
 * @param server how to start its server
 * @param client name of the {@link io.ashlar.benchmarks.harness.load.generator.LoadClient} class;
 *     different subjects may need different protocols
 * @param clientLibrary folder of the client's class path below {@code target/lib}; empty for a
 *     client that needs only the JDK
 */
public record LoadContender(Subject subject, Server server, String client, String clientLibrary) {

  /** Returns the contender that runs the subject or its original, if the subject is a twin. */
  static LoadContender of(List<LoadContender> contenders, Subject subject) {
    return contenders.stream()
        .filter(contender -> contender.subject().system().equals(subject.system()))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no contender for " + subject));
  }
}
