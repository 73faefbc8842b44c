package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.nio.ByteBuffer;

/**
 * The memory that all connections of an event loop use in turn. A usual message is read, examined
 * and written within one event, and then its buffers are free again. So only messages that wait for
 * their rest, or for a slow receiver, need buffers of their own.
 *
 * <p>The number of references shows whether a buffer is free: the loop holds one, and each user
 * another one. Confined to the event loop.
 */
@SuppressWarnings("deprecation") // Netty's interface has no successor yet.
final class LoopBuffers implements RecvByteBufAllocator {
  private static final int INPUT_BYTES = 64 * 1024;
  private static final int OUTPUT_BYTES = 4 * 1024;

  /** The minimum size of a buffer for a message that waits for its receiver. */
  private static final int WAITING_BYTES = 1024;

  private final RecvByteBufAllocator sizes = new AdaptiveRecvByteBufAllocator();
  private final ByteBuf input = allocate(INPUT_BYTES);
  private final ByteBuf output = allocate(OUTPUT_BYTES);
  private final HeadBytes head = new HeadBytes();

  /** The garbage collector frees the memory after the event loop has ended. */
  private static ByteBuf allocate(int bytes) {
    return Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(bytes));
  }

  private static boolean isFree(ByteBuf buffer) {
    return buffer.refCnt() == 1;
  }

  /** Returns the head that is being written. */
  HeadBytes head() {
    return head;
  }

  /** Returns an empty buffer for at least some bytes, to be released. */
  ByteBuf output(ByteBufAllocator allocator, int bytes) {
    return bytes <= OUTPUT_BYTES && isFree(output)
        ? output.retain().clear()
        : allocator.directBuffer(Math.max(bytes, WAITING_BYTES));
  }

  /** Called by Netty for each connection that reads into these buffers. */
  @Override
  public Handle newHandle() {
    return new Input((ExtendedHandle) sizes.newHandle());
  }

  /** Chooses the buffer for the next bytes. Large messages get larger buffers of their own. */
  private final class Input extends DelegatingHandle implements ExtendedHandle {
    private final ExtendedHandle sizes;

    Input(ExtendedHandle sizes) {
      super(sizes);
      this.sizes = sizes;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
      return sizes.guess() <= INPUT_BYTES && isFree(input)
          ? input.retain().clear()
          : sizes.allocate(allocator);
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
      return sizes.continueReading(maybeMore);
    }
  }
}
