package io.ashlar.testkit.process;

import java.lang.reflect.Method;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * A JUnit extension that adds the {@linkplain ChildJvm#report reports} of child JVMs to a test's
 * failure, as suppressed exceptions. Use it for a test that waits for its children indirectly, for
 * example through a client or a database.
 *
 * <p>It reports the last ten children that ran during the test, including those that have been
 * closed, and those of concurrent tests. Thread-safe.
 */
public final class ChildOutputOnFailure implements InvocationInterceptor {
  private static final int MAX_CHILDREN = 10;

  /** Creates the extension, usually through {@code @ExtendWith}. */
  public ChildOutputOnFailure() {}

  @Override
  public void interceptTestMethod(
      Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    run(test);
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    run(test);
  }

  static void run(Invocation<Void> test) throws Throwable {
    Queue<ChildJvm> children = new ConcurrentLinkedQueue<>();
    Consumer<ChildJvm> observer =
        child -> {
          children.add(child);
          if (children.size() > MAX_CHILDREN) {
            children.remove();
          }
        };
    ChildJvm.addObserver(observer);
    try {
      test.proceed();
    } catch (Throwable failure) {
      children.forEach(child -> failure.addSuppressed(new ChildProcessException(child.report())));
      throw failure;
    } finally {
      ChildJvm.removeObserver(observer);
    }
  }
}
