package io.ashlar.resilience.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.Background;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.micrometer.context.ContextRegistry;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

class ThreadContextTest {
  private final ThreadLocal<String> user = new ThreadLocal<>();

  ThreadContextTest() {
    MDC.clear();
    ContextRegistry.getInstance().registerThreadLocalAccessor("test-user", user);
  }

  @AfterEach
  void clear() {
    ContextRegistry.getInstance().removeThreadLocalAccessor("test-user");
    MDC.clear();
  }

  @Test
  void taskSeesTheCapturedValuesAndTheThreadGetsItsOwnBack() {
    logIn("ada");
    ThreadContext context = ThreadContext.captureIfPresent();
    logIn("bob");

    context.run(() -> assertUser("ada"));

    assertUser("bob");
  }

  @Test
  void emptyContextHidesTheValuesOfTheThreadUnlessItIsSkipped() {
    ThreadContext empty = ThreadContext.capture();
    ThreadContext skipped = ThreadContext.captureIfPresent();
    logIn("bob");

    empty.run(() -> assertUser(null));
    skipped.run(() -> assertUser("bob"));
  }

  @Test
  void accessorThatThrowsFailsTheFutureOfAnAsynchronousCall() {
    Bulkhead full = Bulkhead.builder(1).queue(1).build();
    full.tryAcquire();
    Supplier<String> broken =
        () -> {
          throw new IllegalStateException("broken");
        };
    ContextRegistry.getInstance()
        .registerThreadLocalAccessor("test-user", broken, user::set, user::remove);

    Hedge hedge = Hedge.builder(SharedThreads.TIMER).build();

    for (Guard guard : List.of(Retry.ofDefaults("stock"), hedge, full)) {
      assertThat(guard.callAsync(() -> new CompletableFuture<String>())).isCompletedExceptionally();
    }
  }

  private void logIn(String name) {
    user.set(name);
    MDC.put("user", name);
  }

  private void assertUser(String name) {
    assertThat(user.get()).isEqualTo(name);
    assertThat(MDC.get("user")).isEqualTo(name);
  }

  /** A modular application does not require the library, so it ends up on the class path. */
  @Test
  void worksOnTheModulePathWithTheLibraryOnTheClassPath() throws Exception {
    String name = "io.ashlar.resilience";
    ModuleFinder modulePath =
        ModuleFinder.of(
            Path.of(locationOf(ThreadContext.class).toURI()),
            Path.of(locationOf(MDC.class).toURI()));
    Configuration modules =
        ModuleLayer.boot().configuration().resolve(modulePath, ModuleFinder.of(), Set.of(name));
    URL[] libraries = {locationOf(ContextRegistry.class), locationOf(MDC.class)};
    try (URLClassLoader classPath =
        new URLClassLoader(libraries, ClassLoader.getPlatformClassLoader())) {
      ModuleLayer.Controller controller =
          ModuleLayer.defineModulesWithOneLoader(modules, List.of(ModuleLayer.boot()), classPath);
      Module module = controller.layer().findModule(name).orElseThrow();
      controller.addExports(module, ThreadContext.class.getPackageName(), getClass().getModule());
      Class<?> type = module.getClassLoader().loadClass(ThreadContext.class.getName());

      Background<Object> application =
          Background.run(() -> {
            Thread.currentThread().setContextClassLoader(classPath);
            return type.getMethod("capture").invoke(null);
          });

      assertThat(application.result()).isNotNull();
    }
  }

  private static URL locationOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }
}
