package io.ashlar.benchmarks.suites.log;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogConformanceTest {
  private final LogConformance conformance = new LogConformance();

  @ParameterizedTest
  @ValueSource(classes = {AshlarLog.class, RawFile.class})
  void isMetByOurLogAndThePlainFile(Class<?> adapter) {
    assertThatCode(() -> conformance.check(adapter.getName())).doesNotThrowAnyException();
  }

  @Test
  void isNotMetByALogThatLosesARecord() {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> conformance.check(Forgetful.class.getName()))
        .withMessageContaining("119 records read are not the 120 appended");
  }

  /** Loses the first record. */
  public static final class Forgetful implements LogSubject {
    private final LogSubject right = new RawFile();
    private int count;

    @Override
    public void open(Path folder, boolean forced, Reader reader) {
      right.open(
          folder,
          forced,
          (bytes, offset, length) -> {
            if (count++ > 0) {
              reader.read(bytes, offset, length);
            }
          });
    }

    @Override
    public void append(byte[] record, int times) {
      right.append(record, times);
    }

    @Override
    public void force(byte[] record) {
      right.force(record);
    }

    @Override
    public void release() {
      right.release();
    }

    @Override
    public void close() {
      right.close();
    }
  }
}
