package io.ashlar.conventions;

import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.lang.ref.PhantomReference;
import java.lang.ref.ReferenceQueue;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class in which a Netty buffer was not released.
 *
 * <p>The build sets leak detection to paranoid: every buffer is tracked. Netty reports a leak in
 * the log when it allocates the next buffer after a garbage collection.
 */
public final class NettyLeaks implements BeforeAllCallback, AfterAllCallback {
  private static final LogCapture REPORTS = LogCapture.of(ResourceLeakDetector.class);

  /** Called by JUnit. */
  public NettyLeaks() {}

  @Override
  public void beforeAll(ExtensionContext context) {
    REPORTS.clear();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    for (int i = 0; i < 3; i++) {
      collectGarbage();
      ByteBufAllocator.DEFAULT.directBuffer(16).release();
      ByteBufAllocator.DEFAULT.heapBuffer(16).release();
    }
    if (!REPORTS.messages().isEmpty()) {
      throw new AssertionError(REPORTS.messages().get(0));
    }
  }

  /**
   * Runs the garbage collector until it has enqueued a reference to an unreachable object. Netty
   * detects leaked buffers through such references.
   */
  private static void collectGarbage() {
    ReferenceQueue<Object> lost = new ReferenceQueue<>();
    PhantomReference<Object> canary = new PhantomReference<>(new Object(), lost);
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          System.gc();
          return canary.equals(lost.poll());
        });
  }
}
