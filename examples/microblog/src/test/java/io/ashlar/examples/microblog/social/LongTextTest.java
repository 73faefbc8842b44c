package io.ashlar.examples.microblog.social;

import static io.ashlar.examples.microblog.HostileInputs.ACCENTS;
import static io.ashlar.examples.microblog.HostileInputs.SIGMAS;
import static io.ashlar.examples.microblog.HostileInputs.allocatedBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.platform.Timeouts;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** One login with 40,000 accents once cost 16 seconds of CPU time, and needed no account. */
class LongTextTest {
  /** Has no database, which none of these calls may reach. */
  private final Accounts accounts = new Accounts(null, new Timeouts(Duration.ofSeconds(10)));

  @Test
  void overlongPasswordOrPostIsRejectedBeforeItIsNormalized() {
    assertRejectedWithoutACopy(() -> accounts.verify("ada", ACCENTS));
    assertRejectedWithoutACopy(() -> accounts.create("ada", ACCENTS));
    assertRejectedWithoutACopy(() -> new Draft(ACCENTS, "key"));
  }

  @Test
  void overlongNameIsNotConvertedToLowerCase() {
    assertThat(Accounts.canonicalName("Ada")).isEqualTo("ada");
    assertThat(Accounts.canonicalName(SIGMAS)).isEmpty();
  }

  @Test
  void longestPostIsAcceptedInItsLongestSpelling() {
    String alphaWithThreeAccents = "\u03b1\u0313\u0300\u0345";

    assertThat(new Draft(alphaWithThreeAccents.repeat(280), "key").text()).hasSize(280);
  }

  private static void assertRejectedWithoutACopy(ThrowingCallable call) {
    Runnable rejection = () -> assertThatThrownBy(call).isInstanceOf(RequestException.class);
    rejection.run(); // Loads the classes.

    assertThat(allocatedBy(rejection)).isLessThan(ACCENTS.length());
  }
}
