package io.ashlar.loadbalancer.proxy.transport;

import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.nio.ByteBuffer;

/**
 * The memory that all connections of an event loop use in turn. A typical message is read, examined
 * and written within one event, and then its buffers are free again. So only incomplete messages
 * and those that wait for a slow receiver need buffers of their own.
 *
 * <p>The number of references shows whether a buffer is free: the loop holds one, and each user
 * another one. Confined to the event loop.
 */
@SuppressWarnings("deprecation") // Netty's interface has no successor yet.
public final class LoopBuffers implements RecvByteBufAllocator {
  /**
   * Provides all other buffers. The default allocator of Netty 4.2 stops pooling large ones if the
   * heap has 512 MiB or less.
   */
  public static final ByteBufAllocator ALLOCATOR = PooledByteBufAllocator.DEFAULT;

  private static final int INPUT_BYTES = 64 * 1024;
  private static final int OUTPUT_BYTES = 4 * 1024;

  /** The minimum size of a buffer for a message that waits for its receiver. */
  static final int WAITING_BYTES = 1024;

  /** The size of a read while memory is scarce. */
  private static final int SCARCE_INPUT_BYTES = 8 * 1024;

  private final MemoryBudget.Share memory;
  private final RecvByteBufAllocator sizes = new AdaptiveRecvByteBufAllocator();
  private final ByteBuf input = allocate(INPUT_BYTES);
  private final ByteBuf output = allocate(OUTPUT_BYTES);
  private final HeadBytes head = new HeadBytes();

  public LoopBuffers(MemoryBudget.Share memory) {
    this.memory = memory;
  }

  /**
   * Removes a part from the beginning of a buffer, and returns it for sending. It is copied if a
   * slice would pin much more memory than the memory budget accounts for.
   */
  @SuppressWarnings("ReferenceEquality") // the same buffer, not the same bytes
  ByteBuf take(ByteBufAllocator allocator, ByteBuf source, int length) {
    ByteBuf whole = source.unwrap() == null ? source : source.unwrap();
    boolean isSliced =
        length > MessageChannel.SMALL_BYTES && (whole == input || length >= whole.capacity() / 2);
    return isSliced
        ? source.readRetainedSlice(length)
        : allocator.directBuffer(length).writeBytes(source, length);
  }

  /**
   * Allocates an unpooled buffer. The garbage collector frees it after the event loop has ended.
   */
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

  /** Returns an empty buffer with at least the given capacity. The caller must release it. */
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

  /**
   * Chooses the buffer for the next bytes. All input passes here, so this is also where the memory
   * budget is enforced.
   */
  private final class Input extends DelegatingHandle implements ExtendedHandle {
    private final ExtendedHandle sizes;

    Input(ExtendedHandle sizes) {
      super(sizes);
      this.sizes = sizes;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
      if (!memory.isScarce() && isFree(input)) {
        return input.retain().clear();
      }
      int bytes = Math.min(sizes.guess(), memory.isScarce() ? SCARCE_INPUT_BYTES : INPUT_BYTES);
      memory.mayGrow(bytes);
      return allocator.directBuffer(bytes);
    }

    @Override
    public void lastBytesRead(int bytes) {
      super.lastBytesRead(bytes);
      memory.mayGrow(bytes);
    }

    @Override
    public void readComplete() {
      super.readComplete();
      memory.enforceIfDue();
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
      return sizes.continueReading(maybeMore);
    }
  }
}
