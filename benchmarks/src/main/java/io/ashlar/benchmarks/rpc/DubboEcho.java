package io.ashlar.benchmarks.rpc;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.dubbo.common.utils.NetUtils;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/**
 * Dubbo with its defaults: its own protocol, Hessian 2, the usual filters and a pool of handlers.
 * It serves the same interface as Ashlar, without a registry. Dubbo cannot bind to the loopback
 * address alone, so its server listens on all network interfaces.
 *
 * <p>It runs only through {@code ./bench}, because it needs a different Netty version from the one
 * in the jar.
 */
final class DubboEcho implements EchoProtocol {
  @Override
  public Closeable serve(int port) {
    ServiceConfig<EchoService> service = new ServiceConfig<>();
    service.setInterface(EchoService.class);
    service.setRef(new EchoHandler());
    DubboBootstrap dubbo =
        application("echo-server")
            .protocol(new ProtocolConfig("dubbo", port))
            .service(service)
            .start();
    return dubbo::stop;
  }

  @Override
  public Client connect(int port, byte[] payload) throws IOException {
    // Dubbo caches its own address only if it finds one other than loopback. Otherwise it repeats
    // the search in every call, which makes it several times slower.
    if (NetUtils.getLocalAddress().isLoopbackAddress()) {
      throw new IOException(
          "Dubbo cannot be measured fairly on a host that has only a loopback device, because it"
              + " lists the network devices in every call");
    }
    ReferenceConfig<EchoService> reference = new ReferenceConfig<>();
    reference.setInterface(EchoService.class);
    reference.setUrl("dubbo://" + HOST.getHostAddress() + ":" + port);
    DubboBootstrap dubbo = application("echo-client").reference(reference).start();
    EchoService service = reference.get();
    byte[] response = service.echo(payload);
    if (!ByteBuffer.wrap(response).equals(ByteBuffer.wrap(payload))) {
      throw new IOException("Dubbo has not returned the payload"); // No unit test can run Dubbo.
    }
    return new Client() {
      @Override
      public ByteBuffer call() {
        return ByteBuffer.wrap(service.echo(payload));
      }

      @Override
      public CompletableFuture<ByteBuffer> callAsync() {
        return service.echoLater(payload).thenApply(ByteBuffer::wrap);
      }

      @Override
      public void close() {
        dubbo.stop();
      }
    };
  }

  /** Turns off the administration port and the files in the home directory, which no call uses. */
  private static DubboBootstrap application(String name) {
    ApplicationConfig application = new ApplicationConfig(name);
    application.setQosEnable(false);
    application.setEnableFileCache(false);
    return DubboBootstrap.newInstance()
        .application(application)
        .registry(new RegistryConfig(RegistryConfig.NO_AVAILABLE));
  }
}
