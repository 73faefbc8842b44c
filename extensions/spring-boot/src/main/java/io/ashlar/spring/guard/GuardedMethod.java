package io.ashlar.spring.guard;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.TransactionFence;
import io.ashlar.spring.Guarded;
import io.ashlar.spring.config.Keys;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.expression.BeanResolver;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.ClassUtils;

/** One method with its annotation, checked and ready to be invoked. */
@SuppressWarnings("NullAway") // methods may return null
final class GuardedMethod {
  private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();

  private final Method method;
  private final NamedGuard guard;
  private final boolean isAsync;
  private final boolean isMono;
  private final @Nullable Expression key;
  private final @Nullable Fallbacks fallbacks;
  private final BeanResolver beans;

  GuardedMethod(
      Method method, Class<?> owner, Guarded annotation, Guards guards, BeanFactory beans) {
    this.method = method;
    this.beans = new BeanFactoryResolver(beans);
    isAsync =
        method.getReturnType() == CompletableFuture.class
            || method.getReturnType() == CompletionStage.class;
    isMono = method.getReturnType().getName().equals("reactor.core.publisher.Mono");
    try {
      requireGuardable();
      guard = guards.named(annotation.value());
      if (!annotation.idempotent()) {
        requireSingleUninterruptedRun();
      }
      key = annotation.key().isEmpty() ? null : parse(annotation.key());
      // Looking the guard up now reports a missing or superfluous key at startup rather than in the
      // first call.
      if (key == null) {
        guards.get(annotation.value());
      } else {
        guards.get(annotation.value(), "");
      }
      fallbacks =
          annotation.fallback().isEmpty()
              ? null
              : new Fallbacks(method, owner, annotation.fallback());
    } catch (IllegalArgumentException | ExpressionException e) {
      throw new IllegalArgumentException(
          "@Guarded on " + ClassUtils.getQualifiedMethodName(method, owner) + ": " + e.getMessage(),
          e);
    }
  }

  private void requireSingleUninterruptedRun() {
    String hazard;
    if (guard.retry != null) {
      hazard = "a retry, which runs the method again";
    } else if (guard.timeLimiter != null) {
      hazard = "a time limit, after which the method's effect is unknown";
    } else if (guard.mayWait && (isAsync || isMono)) {
      hazard = "a max-wait, after which the method starts in another thread";
    } else {
      return;
    }
    throw new IllegalArgumentException(
        "%s has %s. If that is harmless, set idempotent = true; otherwise use a guard without it"
            .formatted(guard.section.prefix(), hazard));
  }

  private void requireGuardable() {
    if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) != 0) {
      throw new IllegalArgumentException(
          "a proxy cannot intercept a private, static or final method");
    }
    Class<?> result = method.getReturnType();
    if (!isAsync
        && !isMono
        && (Future.class.isAssignableFrom(result)
            || KotlinDetector.isSuspendingFunction(method)
            || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null)) {
      throw new IllegalArgumentException(
          "the guard would not see the failures of its asynchronous result; return a CompletableFuture or a Mono");
    }
  }

  /**
   * Parses the key expression, and rejects unknown variables. Spring would silently evaluate them
   * to null, and all callers would share one key.
   */
  private Expression parse(String text) {
    SpelExpression expression = new SpelExpressionParser().parseRaw(text);
    requireKnownVariables(
        expression.getAST(),
        Arrays.asList(Objects.requireNonNullElse(NAMES.getParameterNames(method), new String[0])));
    return expression;
  }

  private void requireKnownVariables(SpelNode node, List<String> parameters) {
    if (node instanceof VariableReference) {
      String name = node.toStringAST().substring(1);
      boolean isIndex =
          name.matches("[ap]\\d{1,3}")
              && Integer.parseInt(name.substring(1)) < method.getParameterCount();
      if (!isIndex && !parameters.contains(name) && !name.matches("root|this")) {
        throw new IllegalArgumentException(
            "the key uses #"
                + name
                + ", but the parameters are "
                + parameters
                + "; without the compiler option -parameters, write #p0");
      }
    }
    for (int i = 0; i < node.getChildCount(); i++) {
      requireKnownVariables(node.getChild(i), parameters);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the proxy returns it to the caller
  @Nullable Object invoke(ProxyMethodInvocation invocation) throws Throwable {
    if (isAsync) {
      return invokeAsync(invocation);
    } else if (isMono) {
      return new ReactiveCall(
              attempt -> callAsync(invocation, attempt),
              () -> proceed(invocation),
              failure -> recover(invocation, failure))
          .mono();
    }
    Guard chosen = guardOf(invocation);
    try {
      return guard.timeLimiter == null
          ? chosen.call(() -> proceed(invocation))
          : KeptResult.of(chosen, () -> proceed(invocation)).value();
    } catch (Exception | Error failure) {
      return recover(invocation, failure);
    }
  }

  @SuppressWarnings("unchecked") // the method's return type was checked
  private CompletableFuture<Object> invokeAsync(ProxyMethodInvocation invocation) {
    CompletableFuture<Object> guarded;
    try {
      guarded = callAsync(invocation, () -> (CompletionStage<Object>) proceed(invocation));
    } catch (ExpressionException | IllegalArgumentException brokenKey) {
      return failedFuture(brokenKey);
    }
    if (fallbacks == null) {
      return guarded;
    }
    TransactionFence fence = TransactionFence.ofAsynchronousCaller();
    CompletableFuture<Object> recovered =
        guarded.exceptionallyCompose(
            failure -> fence.supply(() -> recoverLater(invocation, failure)));
    // A caller that cancels stops the retries.
    CompletableFuture<Boolean> _ = recovered.handle((result, failure) -> guarded.cancel(false));
    return recovered;
  }

  @SuppressWarnings("unchecked") // the fallback's return type was checked
  private CompletionStage<Object> recoverLater(
      ProxyMethodInvocation invocation, Throwable failure) {
    try {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      return (CompletionStage<Object>) recover(invocation, cause);
    } catch (Throwable unhandled) {
      return failedFuture(unhandled);
    }
  }

  /**
   * Runs an asynchronous call through the guard. The time limit also interrupts a method that
   * blocks before it returns its stage, as {@code @Async} methods do.
   */
  private CompletableFuture<Object> callAsync(
      MethodInvocation invocation, Supplier<CompletionStage<Object>> attempt) {
    return guardOf(invocation)
        .callAsync(guard.timeLimiter == null ? asCall(attempt) : () -> startLimited(attempt));
  }

  private CompletionStage<Object> startLimited(Supplier<CompletionStage<Object>> attempt) {
    // The pipeline's own timer would start only when the method has returned its stage.
    CompletableFuture<Object> outcome = new CompletableFuture<>();
    CompletableFuture<Object> limited = guard.timeLimiter.callAsync(asCall(() -> outcome));
    try {
      KeptResult<CompletionStage<Object>> started = KeptResult.of(guard.timeLimiter, attempt);
      CompletableFuture<Object> stage = started.value().toCompletableFuture();
      // A late failure may come from the interrupt. It must not overtake the timeout, or it would
      // be retried.
      CompletableFuture<?> unused =
          stage.handle((value, failure) ->
              failure == null
                  ? outcome.complete(value)
                  : !started.isLate() && outcome.completeExceptionally(failure));
      unused = outcome.handle((value, failure) -> outcome.isCancelled() && stage.cancel(true));
      return stage.isDone() && !stage.isCompletedExceptionally() ? stage : limited;
    } catch (Throwable failure) {
      outcome.completeExceptionally(failure);
      throw failure;
    }
  }

  /**
   * Adapts an attempt to the guard. Only the subscription to a {@code Mono} may be cancelled,
   * because a future that the method returned may be shared with other callers.
   */
  private Call<CompletionStage<Object>, RuntimeException> asCall(
      Supplier<CompletionStage<Object>> attempt) {
    return isAsync ? attempt::get : Call.cancellable(attempt::get);
  }

  private Guard guardOf(MethodInvocation invocation) {
    if (key == null) {
      return guard.pipeline;
    }
    MethodBasedEvaluationContext context =
        new MethodBasedEvaluationContext(
            invocation.getThis(), method, invocation.getArguments(), NAMES);
    context.setBeanResolver(beans);
    return guard.keyedLimiter.forKey(Keys.text(key.getValue(context))).around(guard.pipeline);
  }

  /**
   * Invokes the method. An invocation can traverse its interceptor chain only once, so each attempt
   * needs a copy.
   */
  @SuppressWarnings("unchecked") // rethrows whatever the method throws
  private <X extends Throwable> @Nullable Object proceed(ProxyMethodInvocation invocation)
      throws X {
    try {
      // Aspects find their invocation in a thread-local, and an attempt may run in another thread.
      return ExposeInvocationInterceptor.INSTANCE.invoke(
          guard.retry == null && !isMono ? invocation : invocation.invocableClone());
    } catch (Throwable failure) {
      throw (X) failure;
    }
  }

  private @Nullable Object recover(ProxyMethodInvocation invocation, Throwable failure)
      throws Throwable {
    if (fallbacks == null || !guard.rules.fallsBack(failure, fallbacks.declaredFor(failure))) {
      throw failure;
    }
    return fallbacks.handle(invocation, failure);
  }
}
