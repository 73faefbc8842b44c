package io.ashlar.rpc;

import io.ashlar.rpc.Resources.Task;
import static io.ashlar.rpc.Resources.patient;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.read.ListAppender;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Tls;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.Outcome;
import io.ashlar.testkit.process.FreePorts;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** Handlers run with their application's class loader, and nothing retains it. */
@Timeout(60)
@Tag("ci")
class ClassLoaderTest {
  @RegisterExtension final Resources resources = new Resources();

  @Test
  void handlerHasTheClassLoaderOfItsApplicationAndInheritsNoUser() {
    InheritableThreadLocal<String> user = new InheritableThreadLocal<>();
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    RpcServer server;
    user.set("ada");
    Thread.currentThread().setContextClassLoader(new ClassLoader("application", before) {});
    try {
      server =
          resources.serve(() -> Thread.currentThread().getContextClassLoader().getName() + " " + user.get());
    } finally {
      Thread.currentThread().setContextClassLoader(before);
      user.remove();
    }

    assertThat(resources.connect(server, patient()).service(Task.class).run()).isEqualTo("application null");
  }

  record Item(String name) {}

  @Test
  void codecKeepsNoClassOfAnApplication() throws Exception {
    URL classes = Item.class.getProtectionDomain().getCodeSource().getLocation();
    URLClassLoader application =
        new URLClassLoader(new URL[] {classes}, ClassLoader.getPlatformClassLoader());
    WeakReference<ClassLoader> loader = new WeakReference<>(application);
    CompactCodec.ofDefaults().format(application.loadClass(Item.class.getName()));
    application.close();
    application = null;

    await()
        .until(() -> {
          System.gc();
          return loader.get() == null;
        });
  }
}
