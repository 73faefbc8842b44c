package io.ashlar.network;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.Principal;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * One side of a connection: an ordered stream of bytes each way.
 *
 * <p>Bytes arrive in the order in which they were sent, or the connection ends. The boundaries
 * between calls of {@link #write} and {@link #send} are not kept.
 *
 * <p><b>Batches.</b> {@code write} and {@code send} collect bytes, and {@link #flush} hands them to
 * the network. A system call costs more than the work on a hundred small messages, so the layer
 * above flushes once for everything that one event loop iteration has produced: at the end of a
 * read batch ({@link ConnectionHandler#onReadComplete}) or at the end of a task.
 *
 * <p><b>Back-pressure.</b> Sending never blocks. A sender that ignores {@link #isWritable} fills
 * the memory when the other side is slow.
 *
 * <p>Only {@link #executor} and {@link #remoteAddress} may be called by any thread. All other
 * methods are confined to the connection's thread.
 */
public interface Connection {
  /**
   * Returns the executor of the connection's thread.
   *
   * @return an executor that runs tasks one at a time, never concurrently with the connection's
   *     callbacks
   */
  ScheduledExecutorService executor();

  /**
   * Returns the address of the other side.
   *
   * @return the address that was connected to, or that an accepted connection came from
   */
  InetSocketAddress remoteAddress();

  /**
   * Returns the identity that the other side has proven with a certificate.
   *
   * @return the subject of the certificate, or null without mutual TLS
   */
  default @Nullable Principal peer() {
    SSLSession session = tlsSession();
    try {
      return session == null ? null : session.getPeerPrincipal();
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  /** {@return the TLS session of an open connection, or null if it is not encrypted} */
  default @Nullable SSLSession tlsSession() {
    return null;
  }

  /**
   * Returns whether bytes can be sent.
   *
   * @return true from {@link ConnectionHandler#onOpen} until the connection is closed or has ended
   */
  boolean isOpen();

  /**
   * Adds a copy of some bytes to the batch. Does nothing if the connection is not open.
   *
   * @param bytes may be changed afterwards
   * @param offset the first byte
   * @param length the number of bytes
   */
  void write(byte[] bytes, int offset, int length);

  /**
   * Adds buffers to the batch, large ones without copying them. If the connection is not open, the
   * buffers are only released.
   *
   * @param release called exactly once, when the transport no longer reads the buffers, whether
   *     their bytes were sent or not; it may be called before this method returns
   * @param buffers the bytes between position and limit; unchanged until they are released
   */
  void send(Runnable release, ByteBuffer... buffers);

  /** Hands the batch to the network. */
  void flush();

  /**
   * Returns whether the connection can take more bytes. It is false once the unsent bytes exceed
   * the high-water mark. {@link ConnectionHandler#onWritable} is called when they fall to half of
   * that mark.
   *
   * @return false if the sender should pause
   */
  boolean isWritable();

  /**
   * {@return about how many flushed bytes wait in this process because the other side is slow} A
   * transport without buffers of its own returns 0.
   */
  default long unsentBytes() {
    return 0;
  }

  /** Stops reading, so that the other side must slow down. Takes effect immediately. */
  void pauseReading();

  /**
   * Continues to read. Bytes that the handler has not consumed are presented again, in a later task
   * of the connection's thread.
   */
  void resumeReading();

  /**
   * Closes the connection gracefully: everything sent so far still arrives, even if the other side
   * is sending, and nothing further is read. If TCP cannot send it within two seconds, the
   * connection is reset, and both sides get an exception. An attempt to connect is abandoned.
   * {@link ConnectionHandler#onClosed} follows. Does nothing if the connection was closed or has
   * ended.
   */
  void close();

  /**
   * Ends the connection immediately. Bytes in flight are lost, and the other side learns that the
   * connection was reset.
   */
  void reset();
}
