package io.ashlar.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.process.ChildJvm;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Netty is initialized once, so the test needs a JVM in which no other test has done that. */
@Tag("jdk")
@Tag("long")
class NettyInitializerTest {
  @Test
  void firstUserOfATransportCanBeUnloaded() {
    try (ChildJvm child =
        ChildJvm.builder(Container.class).jvmArguments("-XX:TieredStopAtLevel=1").start()) {
      assertThat(child.awaitAcknowledged(1)).containsExactly("unloaded: true");
    }
  }

  /** The first code that uses Netty. */
  public static final class Application implements Runnable {
    @Override
    public void run() {
      TcpTransport.ofDefaults().close();
    }
  }

  /** Runs the application in a class loader of its own, and drops that. */
  static final class Container extends ClassLoader {
    public static void main(String[] arguments) throws Exception {
      WeakReference<ClassLoader> loader = deploy();
      // Netty's global executor outlives close() by a second.
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
      while (!loader.refersTo(null) && System.nanoTime() - deadline < 0) {
        System.gc();
      }
      System.out.println("unloaded: " + loader.refersTo(null));
    }

    private static WeakReference<ClassLoader> deploy() throws Exception {
      Container loader = new Container();
      String name = Application.class.getName();
      try (InputStream file = loader.getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] bytes = file.readAllBytes();
        Class<?> type = loader.defineClass(name, bytes, 0, bytes.length);
        ((Runnable) type.getConstructor().newInstance()).run();
      }
      return new WeakReference<>(loader);
    }
  }
}
