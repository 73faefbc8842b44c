package io.ashlar.benchmarks.rpc;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * A lower bound for the latency of a round trip: two blocking sockets that exchange a length and a
 * payload. It supports one connection and one calling thread.
 */
final class TcpEcho implements EchoProtocol {
  @Override
  public Closeable serve(int port) throws IOException {
    ServerSocket listener = new ServerSocket(port, 1, HOST);
    new Thread(() -> echo(listener), "echo").start();
    return listener;
  }

  private static void echo(ServerSocket listener) {
    try (Socket socket = listener.accept()) {
      socket.setTcpNoDelay(true);
      DataInputStream input = inputOf(socket);
      while (true) {
        byte[] payload = new byte[input.readInt()];
        input.readFully(payload);
        socket.getOutputStream().write(payload);
      }
    } catch (IOException ignored) {
      // Closing the connection ends this thread. After any other failure, the client's read fails.
    }
  }

  private static DataInputStream inputOf(Socket socket) throws IOException {
    return new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  @Override
  public Client connect(int port, byte[] payload) throws IOException {
    Socket socket = new Socket(HOST, port);
    socket.setTcpNoDelay(true);
    DataInputStream input = inputOf(socket);
    byte[] request =
        ByteBuffer.allocate(Integer.BYTES + payload.length)
            .putInt(payload.length)
            .put(payload)
            .array();
    return new Client() {
      @Override
      public ByteBuffer call() {
        try {
          socket.getOutputStream().write(request);
          byte[] response = new byte[payload.length];
          input.readFully(response);
          return ByteBuffer.wrap(response);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }

      @Override
      public CompletableFuture<ByteBuffer> callAsync() {
        return CompletableFuture.completedFuture(call());
      }

      @Override
      public void close() throws IOException {
        socket.close();
      }
    };
  }
}
