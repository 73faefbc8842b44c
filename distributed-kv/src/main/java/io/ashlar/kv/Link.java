package io.ashlar.kv;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A connection with another node. Belongs to the node's thread.
 *
 * <p>Messages collect in a batch until the end of the turn, which costs one system call for all of
 * them. A batch has a header of eight bytes: the length and the CRC-32C of what follows. A damaged
 * cell would otherwise spread to all replicas.
 */
final class Link implements ConnectionHandler {
  private static final int HEADER_SIZE = 8;
  private static final int FIRST_CAPACITY = 1 << 10;

  /** The largest batch that is accepted. */
  private static final int MOST_BYTES = 1 << 26;

  /** A batch of this size takes no further message. So no batch is refused by the other side. */
  private static final int FULL = 1 << 20;

  /** A node that is so far behind is disconnected. It copies what it misses when it is back. */
  private static final long MOST_UNSENT = 1 << 27;

  final Connection connection;
  private ByteOutput batch = new ByteOutput(FIRST_CAPACITY);
  private final Queue<ByteOutput> full = new ArrayDeque<>();
  private long fullBytes;

  /** Whether a batch is being sent. */
  private boolean sending;

  private final Links links;
  private final byte @Nullable [] greeting;
  private final ByteOutput header = new ByteOutput(HEADER_SIZE);
  private final CRC32C checksum = new CRC32C();

  /** The number of the other node, or -1 until its greeting was accepted. */
  int node = -1;

  /** When bytes have last arrived. */
  long heardNanos;

  /**
   * Creates a link.
   *
   * @param greeting sent when the connection opens; null for accepted connections, which answer
   */
  Link(Links links, Connection connection, byte @Nullable [] greeting) {
    this.links = links;
    this.connection = connection;
    this.greeting = greeting;
    this.heardNanos = links.now();
  }

  @Override
  public void onOpen() {
    if (greeting != null) {
      greet(greeting);
    }
  }

  void greet(byte[] bytes) {
    connection.write(bytes, 0, bytes.length);
    connection.flush();
  }

  @Override
  public void onRead(ByteBuffer bytes) {
    heardNanos = links.now();
    try {
      if (node < 0) {
        Greeting received = Greeting.read(bytes);
        if (received == null) {
          return;
        }
        links.greeted(this, received, greeting != null);
      }
      boolean more = true;
      while (more && node >= 0 && connection.isOpen()) {
        more = readBatch(bytes);
      }
    } catch (IOException | CodecException e) {
      links.refuse(this, e.getMessage());
    }
  }

  /** Reads a batch; returns false if bytes are missing. */
  private boolean readBatch(ByteBuffer bytes) throws IOException {
    if (bytes.remaining() < HEADER_SIZE) {
      return false;
    }
    int start = bytes.position();
    int length = bytes.getInt(start);
    if (length < 0 || length > MOST_BYTES) {
      throw new IOException("a batch has " + length + " bytes, allowed are " + MOST_BYTES);
    }
    if (bytes.remaining() < HEADER_SIZE + length) {
      return false;
    }
    int offset = bytes.arrayOffset() + start + HEADER_SIZE;
    checksum.reset();
    checksum.update(bytes.array(), offset, length);
    if ((int) checksum.getValue() != bytes.getInt(start + 4)) {
      throw new IOException("a batch was damaged on its way");
    }
    bytes.position(start + HEADER_SIZE + length);
    links.received(node, new ByteInput(bytes.array(), offset, length));
    return true;
  }

  @Override
  public void onReadComplete() {
    links.endTurn();
  }

  @Override
  public void onWritable() {
    flush();
  }

  /** Returns where to write the next message. */
  ByteOutput batch() {
    if (batch.size() >= FULL) {
      full.add(batch);
      fullBytes += batch.size();
      batch = new ByteOutput(FIRST_CAPACITY);
    }
    return batch;
  }

  /** Returns whether so much is unsent that large answers must wait. */
  boolean isCongested() {
    return fullBytes > MOST_UNSENT / 4;
  }

  /**
   * Sends all batches, or as many as the network takes now. A connection may report within its own
   * flush that it is writable again. That is ignored, or the present batch would be sent twice.
   */
  void flush() {
    if (!sending) {
      sending = true;
      try {
        sendBatches();
      } finally {
        sending = false;
      }
    }
  }

  private void sendBatches() {
    while (!full.isEmpty() && connection.isWritable()) {
      ByteOutput next = full.remove();
      fullBytes -= next.size();
      send(next);
    }
    if (full.isEmpty() && batch.size() > 0 && connection.isWritable()) {
      send(batch);
      batch.clear();
    } else if (fullBytes > MOST_UNSENT) {
      connection.reset();
    }
  }

  private void send(ByteOutput bytes) {
    checksum.reset();
    checksum.update(bytes.array(), 0, bytes.size());
    header.clear();
    header.writeInt(bytes.size());
    header.writeInt((int) checksum.getValue());
    connection.write(header.array(), 0, HEADER_SIZE);
    connection.write(bytes.array(), 0, bytes.size());
    connection.flush();
  }

  @Override
  public void onClosed(@Nullable IOException cause) {
    links.closed(this, cause);
  }
}
