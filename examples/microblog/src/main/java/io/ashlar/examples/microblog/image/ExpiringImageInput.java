package io.ashlar.examples.microblog.image;

import io.ashlar.resilience.Deadline;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import javax.imageio.stream.MemoryCacheImageInputStream;

/**
 * The input of an image reader, which fails once a deadline has passed. The JDK's readers ignore
 * interrupts, but they stop when their input throws.
 */
final class ExpiringImageInput extends MemoryCacheImageInputStream {
  private final Deadline deadline;

  ExpiringImageInput(byte[] file, Deadline deadline) {
    super(new ByteArrayInputStream(file));
    this.deadline = deadline;
  }

  @Override
  public int read() throws IOException {
    requireTimeLeft();
    return super.read();
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    requireTimeLeft();
    return super.read(target, offset, length);
  }

  private void requireTimeLeft() throws IOException {
    if (deadline.hasPassed()) {
      throw new IOException("The deadline has passed");
    }
  }
}
