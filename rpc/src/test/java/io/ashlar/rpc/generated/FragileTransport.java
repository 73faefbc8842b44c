package io.ashlar.rpc.generated;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Listener;
import io.ashlar.network.Transport;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Ends connections between any two steps of their handlers. Faults that strike at random times
 * almost never hit the short moments of a handshake.
 *
 * @param controlDelayMillis how long tasks wait for the transport's own thread, which may be
 *     another one than that of a connection
 * @param onStep is told the name and the number of each step, and may end the connection
 */
record FragileTransport(Transport transport, int controlDelayMillis, StepListener onStep)
    implements Transport {
  interface StepListener {
    void accept(Connection connection, String step, int number);
  }

  @Override
  public Connection connect(InetSocketAddress address, HandlerFactory handlers) {
    return transport.connect(address, own -> new Observed(own, handlers.create(own)));
  }

  @Override
  public Listener listen(InetSocketAddress address, HandlerFactory handlers) {
    return transport.listen(address, own -> new Observed(own, handlers.create(own)));
  }

  @Override
  public ScheduledExecutorService executor() {
    ScheduledExecutorService own = transport.executor();
    InvocationHandler delaying =
        (proxy, method, arguments) ->
            method.getName().equals("execute") && controlDelayMillis > 0
                ? own.schedule((Runnable) arguments[0], controlDelayMillis, TimeUnit.MILLISECONDS)
                : method.invoke(own, arguments);
    return (ScheduledExecutorService)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ScheduledExecutorService.class}, delaying);
  }

  @Override
  public boolean isTransportThread() {
    return transport.isTransportThread();
  }

  @Override
  public void close() {
    transport.close();
  }

  private final class Observed implements ConnectionHandler {
    private final Connection connection;
    private final ConnectionHandler handler;
    private int steps;

    Observed(Connection connection, ConnectionHandler handler) {
      this.connection = connection;
      this.handler = handler;
    }

    @Override
    public void onOpen() {
      handler.onOpen();
      onStep.accept(connection, "opening", steps++);
    }

    @Override
    public void onRead(ByteBuffer bytes) {
      handler.onRead(bytes);
      onStep.accept(connection, steps == 1 ? "the preface" : "reading", steps++);
    }

    @Override
    public void onReadComplete() {
      handler.onReadComplete();
      onStep.accept(connection, "responding", steps++);
    }

    @Override
    public void onWritable() {
      handler.onWritable();
    }

    @Override
    public void onClosed(IOException cause) {
      handler.onClosed(cause);
    }
  }
}
