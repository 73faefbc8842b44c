package io.ashlar.loadbalancer.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RandomPolicyTest {
  @ParameterizedTest
  @CsvSource({"1, 1, 1", "5, 3, 2", "98, 1, 1", "1, 1, 2"})
  void picksMembersInProportionToTheirWeights(int a, int b, int c) {
    SplittableRandom random = new SplittableRandom(3);
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(Picks.endpoints(a, b, c)))
            .policy(Policies.random())
            .random(() -> random)
            .build();

    String word = Picks.word(balancer, 100_000);

    double sum = a + b + c;
    assertThat(share(word, 'a')).isBetween(a / sum - 0.005, a / sum + 0.005);
    assertThat(share(word, 'b')).isBetween(b / sum - 0.005, b / sum + 0.005);
    assertThat(share(word, 'c')).isBetween(c / sum - 0.005, c / sum + 0.005);
  }

  private static double share(String word, char id) {
    return word.chars().filter(other -> other == id).count() / (double) word.length();
  }
}
