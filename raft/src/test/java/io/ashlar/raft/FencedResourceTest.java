package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class FencedResourceTest {
  @Test
  void rejectsALeaderThatWasReplacedWhileItSlept() {
    // snippet: fenced resource
    FencedResource<StringBuilder> report = FencedResource.of(new StringBuilder());
    report.use(7, text -> text.append("by the leader of term 7"));
    report.use(8, text -> text.append(", then by the one of term 8"));
    // The first leader wakes up and does not know yet that it was replaced.
    assertThatThrownBy(() -> report.use(7, text -> text.append("!")))
        .isInstanceOf(StaleTokenException.class);
    // end

    report.use(8, text -> assertThat(text).endsWith("term 8"));
  }

  @Test
  void namesBothTokens() {
    FencedResource<String> resource = FencedResource.of("printer");
    resource.use(9, printer -> {});

    assertThatExceptionOfType(StaleTokenException.class)
        .isThrownBy(() -> resource.use(3, printer -> {}))
        .withMessage("the token 3 is stale: the resource was used with token 9 since")
        .satisfies(e -> assertThat(e.token()).isEqualTo(3))
        .satisfies(e -> assertThat(e.newestToken()).isEqualTo(9));
  }

  @Test
  void propagatesTheExceptionOfTheAction() {
    FencedResource<String> resource = FencedResource.of("printer");

    assertThatThrownBy(() ->
            resource.use(
                1,
                printer -> {
                  throw new IOException(printer + " is out of paper");
                }))
        .isInstanceOf(IOException.class);
  }
}
