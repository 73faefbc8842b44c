package io.ashlar.benchmarks.suites.shop;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;

/**
 * An open-loop load of different HTTP/1.1 requests. A request that is due takes the next free
 * connection, and its latency counts from the time at which it was due.
 */
public record Lines(SocketFactory sockets, int port) {
  /** The latency of a request that was shed or got a wrong response. */
  private static final long FAILED_NANOS = TimeUnit.MINUTES.toNanos(1);

  public record Reply(int status, String body) {}

  /** The sorted latencies of a load, and the time until its last response. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Result(long[] nanos, long failed, double seconds) {
    public double millis(int percentile) {
      return nanos[(int) Math.ceil(nanos.length * percentile / 100.0) - 1] / 1e6;
    }

    public double perSecond() {
      return (nanos.length - failed) / seconds;
    }
  }

  /** Returns a request; each header ends with CRLF, and the body is ASCII. */
  public static String request(String method, String path, String headers, String json) {
    String content =
        json.isEmpty()
            ? ""
            : "Content-Type: application/json\r\nContent-Length: " + json.length() + "\r\n";
    return method
        + " "
        + path
        + " HTTP/1.1\r\nHost: localhost\r\n"
        + headers
        + content
        + "\r\n"
        + json;
  }

  public Reply call(String request) throws IOException {
    try (Line line = new Line(connect())) {
      return line.call(request);
    }
  }

  public Result run(
      int connections,
      double perSecond,
      int count,
      IntFunction<String> requests,
      Predicate<Reply> isRight)
      throws IOException, InterruptedException {
    List<Line> lines = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(connections);
    try {
      while (lines.size() < connections) {
        lines.add(new Line(connect()));
      }
      long[] nanos = new long[count];
      AtomicInteger next = new AtomicInteger();
      long begin = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(50);
      List<Callable<Boolean>> senders = new ArrayList<>();
      for (Line line : lines) {
        senders.add(() -> {
          for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
            long due = begin + (long) (i * 1e9 / perSecond);
            while (System.nanoTime() - due < 0) {
              LockSupport.parkNanos(due - System.nanoTime());
            }
            nanos[i] =
                isRight.test(line.call(requests.apply(i))) ? System.nanoTime() - due : FAILED_NANOS;
          }
          return true;
        });
      }
      for (Future<Boolean> sender : threads.invokeAll(senders)) {
        sender.get();
      }
      double seconds = Math.max((System.nanoTime() - begin) / 1e9, count / perSecond);
      Arrays.sort(nanos);
      return new Result(
          nanos, Arrays.stream(nanos).filter(time -> time == FAILED_NANOS).count(), seconds);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } finally {
      threads.shutdownNow();
      for (Line line : lines) {
        line.close();
      }
    }
  }

  private Socket connect() throws IOException {
    Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(60_000);
    if (socket instanceof SSLSocket secure) {
      secure.startHandshake();
    }
    return socket;
  }

  /** A keep-alive connection. Each byte is one character, so lengths need no conversion. */
  private final class Line implements AutoCloseable {
    private Socket socket;
    private BufferedReader in;

    Line(Socket socket) throws IOException {
      this.socket = socket;
      in = reader();
    }

    private BufferedReader reader() throws IOException {
      return new BufferedReader(
          new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
    }

    Reply call(String request) throws IOException {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      int status = Integer.parseInt(line().substring(9, 12));
      int length = -1;
      boolean isLast = false;
      for (String header = line(); !header.isEmpty(); header = line()) {
        if (header.regionMatches(true, 0, "content-length:", 0, 15)) {
          length = Integer.parseInt(header.substring(15).strip());
        }
        isLast |= header.equalsIgnoreCase("connection: close");
      }
      Reply reply = new Reply(status, length >= 0 ? read(length) : chunks());
      if (isLast) { // Tomcat closes the connection after a 503.
        socket.close();
        socket = connect();
        in = reader();
      }
      return reply;
    }

    private String chunks() throws IOException {
      StringBuilder body = new StringBuilder();
      for (int size = -1; size != 0; line()) {
        size = Integer.parseInt(line(), 16);
        body.append(read(size));
      }
      return body.toString();
    }

    private String read(int length) throws IOException {
      char[] body = new char[length];
      for (int filled = 0; filled < length; ) {
        int count = in.read(body, filled, length - filled);
        if (count < 0) {
          throw new EOFException("the response is truncated");
        }
        filled += count;
      }
      return new String(body);
    }

    private String line() throws IOException {
      String line = in.readLine();
      if (line == null) {
        throw new EOFException("the connection was closed");
      }
      return line;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
