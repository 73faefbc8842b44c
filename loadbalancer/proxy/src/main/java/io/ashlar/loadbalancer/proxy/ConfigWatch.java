package io.ashlar.loadbalancer.proxy;

import io.ashlar.resilience.concurrent.Threads;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the configuration of a proxy when its file has changed, and on SIGHUP. It keeps watching
 * after any error. Thread-safe.
 *
 * <p>It compares the contents, so it also works where files are replaced through symbolic links, as
 * for a Kubernetes ConfigMap. A file with an error is parsed repeatedly, because the error may be a
 * certificate that is still missing.
 */
final class ConfigWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigWatch.class);
  private static final long POLL_INTERVAL_NANOS = 1_000_000_000;

  private final Path file;
  private final ReverseProxy proxy;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  /** The contents that were last parsed without an error. */
  private @Nullable String lastValidContents;

  private @Nullable String reportedError;

  ConfigWatch(Path file, ReverseProxy proxy) {
    this.file = file;
    this.proxy = proxy;
  }

  /** Starts a thread that checks the file every second. */
  void start() {
    Thread thread =
        Threads.daemon(
            "ashlar-proxy-config",
            () -> {
              while (proxy.isOpen()) {
                LockSupport.parkNanos(POLL_INTERVAL_NANOS);
                check(false);
              }
            });
    thread.start();
  }

  /**
   * Handles SIGHUP, which would otherwise stop the JVM. Uses reflection, because the compiler warns
   * about any direct use of {@code sun.misc.Signal}.
   */
  void reloadOnHangUp() {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Runnable reload =
          () -> {
            LOG.info("SIGHUP: reloading {}", file);
            check(true);
          };
      MethodHandle run =
          MethodHandles.publicLookup()
              .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
              .bindTo(reload);
      signal
          .getMethod("handle", signal, handler)
          .invoke(
              null,
              signal.getConstructor(String.class).newInstance("HUP"),
              MethodHandleProxies.asInterfaceInstance(
                  handler, MethodHandles.dropArguments(run, 0, signal)));
    } catch (ReflectiveOperationException e) {
      LOG.info("SIGHUP is not available here; changes of {} are still applied", file);
    }
  }

  /**
   * Reloads the file if it has changed. Each error is reported once.
   *
   * @param isForced whether to reload even an unchanged file, and to report an error again
   */
  void check(boolean isForced) {
    lock.lock();
    try {
      String contents = ProxyConfig.read(file);
      if (isForced || !contents.equals(lastValidContents)) {
        ProxyConfig next = ProxyConfig.parse(file.toString(), contents);
        lastValidContents = contents;
        reportedError = null;
        reload(next);
      }
    } catch (RuntimeException | LinkageError e) {
      String error =
          e instanceof ProxyConfigException ? String.valueOf(e.getMessage()) : e.toString();
      if (proxy.isOpen() && (isForced || !error.equals(reportedError))) {
        proxy.reject(error);
      }
      reportedError = error;
      lastValidContents = null;
    } finally {
      lock.unlock();
    }
  }

  private void reload(ProxyConfig next) {
    try {
      proxy.reload(next);
    } catch (ProxyConfigException e) {
      LOG.debug("the reload failed; the proxy has already logged the reason", e);
    }
  }
}
