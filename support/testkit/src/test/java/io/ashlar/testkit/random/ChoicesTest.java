package io.ashlar.testkit.random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class ChoicesTest {
  private enum Step {
    @Weight(3)
    PUT,
    CLEAR
  }

  private enum Broken {
    @Weight(0)
    NEVER
  }

  @Test
  void eachConstantGetsAsManyIntegersAsItsWeight() {
    SeededRandom random = SeededRandom.of(1);
    SeededRandom same = SeededRandom.of(1);

    for (int i = 0; i < 100; i++) {
      assertThat(Choices.sample(random, Step.class))
          .isEqualTo(same.nextInt(4) < 3 ? Step.PUT : Step.CLEAR);
    }
  }

  @Test
  void weightMustBePositive() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Choices.sample(SeededRandom.of(1), Broken.class))
        .withMessage("the weight of " + Broken.NEVER + " is 0, must be >= 1");
  }
}
