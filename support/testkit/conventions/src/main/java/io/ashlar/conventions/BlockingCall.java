package io.ashlar.conventions;

import java.nio.file.Path;
import java.time.Duration;

/**
 * A blocking call of a library, which {@link AnyThreadContract} checks.
 *
 * @param name the name in the test report
 * @param setUp starts one instance of the library
 * @param waiting where the call waits, which decides the rules that apply
 * @param burstSize the number of virtual threads that call at once
 */
public record BlockingCall(String name, SetUp setUp, Waiting waiting, int burstSize) {
  /** A timeout that no healthy call reaches, even on a busy machine. */
  public static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Starts an instance of a library. */
  @FunctionalInterface
  public interface SetUp {
    /** Gives the subject its call and its resources. */
    void accept(Subject subject, Path directory) throws Exception;
  }

  /** Where a call waits while its backend hangs. */
  public enum Waiting {
    /** In Ashlar's code, so all rules apply. */
    IN_ASHLAR,
    /** In a third-party driver, which does not let a pool add a spare thread. */
    IN_A_DRIVER,
    /** The call has no backend that can hang. */
    NOWHERE
  }

  /** Returns a call whose burst exceeds the default limits of kv and rpc on calls in flight. */
  public static BlockingCall of(String name, SetUp setUp) {
    return new BlockingCall(name, setUp, Waiting.IN_ASHLAR, 6_000);
  }

  /** {@return a copy that waits in another place} */
  public BlockingCall withWaiting(Waiting place) {
    return new BlockingCall(name, setUp, place, burstSize);
  }

  /** {@return a copy with a smaller burst, for a call that is expensive} */
  public BlockingCall withSmallBurst() {
    return new BlockingCall(name, setUp, waiting, 2_000);
  }

  /** Starts an instance, and makes a first call. */
  Subject open(Path directory) throws Exception {
    Subject subject = new Subject();
    try {
      setUp.accept(subject, directory);
      subject.call.accept(Integer.MAX_VALUE);
      return subject;
    } catch (Exception | Error e) {
      subject.close();
      throw e;
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
