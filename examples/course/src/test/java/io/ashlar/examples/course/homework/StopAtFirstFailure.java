package io.ashlar.examples.course.homework;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Skips the remaining tests of a lab's phase once one has failed. Later tests rely on the earlier
 * ones, so on a broken answer they can hang or fill the heap before the learner sees any advice.
 * JUnit creates one instance for each test class.
 */
final class StopAtFirstFailure implements ExecutionCondition, TestWatcher {
  private boolean hasFailed;

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return hasFailed
        ? ConditionEvaluationResult.disabled("an earlier test has failed")
        : ConditionEvaluationResult.enabled("no test has failed");
  }

  @Override
  public void testFailed(ExtensionContext context, Throwable cause) {
    hasFailed = true;
  }
}
