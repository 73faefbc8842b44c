package io.ashlar.rpc.stream;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.StatusCode;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LargeMessagesTest {
  private static final int SIZE = 256 << 10;
  private static final int COUNT = 40;

  record Block(byte[] bytes, int checksum) {}

  /** Fails if both ends grow a new buffer for each message, which allocates nine times its size. */
  @Test
  void streamOfLargeMessagesAllocatesLessThanFiveTimesItsBytes() throws Exception {
    Format<Object> format = CompactCodec.ofDefaults().format((Type) Block.class);
    Inbound.Receiver receiver =
        (Inbound.Receiver)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Inbound.Receiver.class},
                (proxy, method, arguments) -> false);
    Inbound in =
        new Inbound(receiver, BufferQuota.UNLIMITED, () -> {}, 2 * SIZE, StatusCode.INTERNAL);
    Outbound out =
        new Outbound(format, BufferQuota.UNLIMITED, Runnable::run, () -> {}, failure -> {});
    ReceiveWindows windows = new ReceiveWindows();
    windows.open();
    Block block = new Block(new byte[SIZE], 7);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    out.start(CloseableIterator.of(Stream.generate(() -> block)));
    out.grant(ReceiveWindows.MIN);

    long before = threads.getCurrentThreadAllocatedBytes();
    for (int received = 0; received < COUNT; ) {
      ByteInput frame = out.poll();
      if (frame != null) {
        in.add(frame, format);
      }
      if (in.poll() instanceof Block next) {
        assertThat(next.bytes().length).isEqualTo(SIZE);
        received++;
      }
      out.grant(in.takeCredit(windows, true));
    }

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(5L * SIZE * COUNT);
  }
}
