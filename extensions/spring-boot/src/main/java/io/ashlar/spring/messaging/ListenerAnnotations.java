package io.ashlar.spring.messaging;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.util.StringUtils;

/**
 * Checks a listener's annotations. The inbox begins the transaction before any advice runs, so most
 * of them could not have their usual effect.
 */
final class ListenerAnnotations {
  /**
   * The simple names of annotations that can move a call to another thread, or repeat it without
   * rolling back its writes.
   */
  private static final Set<String> INCOMPATIBLE = Set.of("Async", "Retryable", "Retry", "Guarded");

  private static final Set<Integer> JOINING_PROPAGATIONS =
      Set.of(
          TransactionDefinition.PROPAGATION_REQUIRED,
          TransactionDefinition.PROPAGATION_MANDATORY,
          TransactionDefinition.PROPAGATION_SUPPORTS);

  private ListenerAnnotations() {}

  /** Returns the declared isolation level, and rejects everything that the inbox cannot honor. */
  static int isolationOf(Method method, Class<?> owner) {
    Stream.of(method, owner)
        .flatMap(element ->
            MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                .stream())
        .map(annotation -> annotation.getType().getSimpleName())
        .forEach(name -> rejectIf(INCOMPATIBLE.contains(name), method, "@" + name));
    TransactionAttribute declared =
        new AnnotationTransactionAttributeSource(false).getTransactionAttribute(method, owner);
    if (declared == null) {
      return TransactionDefinition.ISOLATION_DEFAULT;
    }
    rejectIf(
        !JOINING_PROPAGATIONS.contains(declared.getPropagationBehavior()),
        method,
        "this propagation");
    rejectIf(declared.isReadOnly(), method, "readOnly");
    rejectIf(declared.getTimeout() != TransactionDefinition.TIMEOUT_DEFAULT, method, "timeout");
    rejectIf(StringUtils.hasText(declared.getQualifier()), method, "transactionManager");
    rejectIf(
        declared instanceof RuleBasedTransactionAttribute rules
            && rules.getRollbackRules().stream()
                .anyMatch(NoRollbackRuleAttribute.class::isInstance),
        method,
        "noRollbackFor");
    return declared.getIsolationLevel();
  }

  private static void rejectIf(boolean isDeclared, Method method, String feature) {
    if (isDeclared) {
      throw new IllegalArgumentException(
          "@InboxListener %s runs in the inbox's transaction, so it cannot honor %s."
                  .formatted(method, feature)
              + " Remove it, and set timeouts and attempts under ashlar.messaging.inboxes");
    }
  }
}
