package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.codec.CompactCodec;
import io.ashlar.rpc.Resources.Task;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Handlers run with their application's class loader, and nothing retains it. */
@Timeout(60)
@Tag("long")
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
          resources.serve(
              () -> Thread.currentThread().getContextClassLoader().getName() + " " + user.get());
    } finally {
      Thread.currentThread().setContextClassLoader(before);
      user.remove();
    }

    assertThat(resources.connect(server, patient()).service(Task.class).run())
        .isEqualTo("application null");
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
