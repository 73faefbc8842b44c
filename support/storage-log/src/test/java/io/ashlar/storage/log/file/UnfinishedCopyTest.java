package io.ashlar.storage.log.file;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnfinishedCopyTest {
  @TempDir Path target;

  @Test
  void targetIsRejectedUntilTheCopyIsComplete() {
    UnfinishedCopy.write(target, StoreKind.LSM, this::assertRejected);

    assertThatCode(() -> UnfinishedCopy.reject(target)).doesNotThrowAnyException();
  }

  @Test
  void targetStaysRejectedAfterAFailure() {
    Runnable failing =
        () -> {
          throw new IllegalStateException("disk full");
        };

    assertThatThrownBy(() -> UnfinishedCopy.write(target, StoreKind.LSM, failing))
        .hasMessage("disk full");
    assertRejected();
  }

  private void assertRejected() {
    assertThatThrownBy(() -> UnfinishedCopy.reject(target)).hasMessageContaining("unfinished copy");
  }
}
