package io.ashlar.testkit.random;

import io.ashlar.testkit.Tier;
import java.lang.reflect.Method;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/** The JUnit extension behind {@link Seeds}; used through that annotation only. */
public final class SeedsExtension implements TestTemplateInvocationContextProvider {
  /** Called by JUnit. */
  public SeedsExtension() {}

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    Method method = context.getRequiredTestMethod();
    Seeds seeds = method.getAnnotation(Seeds.class);
    String test = context.getRequiredTestClass().getName() + '#' + method.getName();
    return seeds(seeds, test).mapToObj(seed -> new SeededInvocation(seed, test));
  }

  private static LongStream seeds(Seeds seeds, String test) {
    int maxSeeds = Tier.select(seeds.quick(), seeds.longTier(), seeds.value());
    SeedRange range = SeedRange.select(0, Math.min(maxSeeds, seeds.value()));
    if (SeedRange.isReplay()) {
      return range.stream();
    }
    // These labels must stay as they are: changing them would change the default seeds, which are
    // known to reach every case that the tests require. For the same reason, a test's seeds do not
    // depend on whether it is in the package "generated".
    SeededRandom root = SeededRandom.of(0).fork(test.replace(".generated.", ".")).fork("");
    return LongStream.concat(
        LongStream.of(seeds.pinned()), range.stream().map(index -> root.fork(index).seed()));
  }

  /**
   * One test invocation. It passes its seed to the test method, and prints the seed if the test
   * fails.
   */
  private record SeededInvocation(long seed, String test)
      implements TestTemplateInvocationContext, ParameterResolver, TestExecutionExceptionHandler {
    @Override
    public String getDisplayName(int invocationIndex) {
      return "seed " + SeedText.format(seed);
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(this);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      Class<?> type = parameter.getParameter().getType();
      return type == long.class || type == SeededRandom.class || type == RandomGenerator.class;
    }

    @Override
    public @Nullable Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      if (parameter.getParameter().getType() == long.class) {
        return seed;
      }
      return SeededRandom.of(seed);
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable throwable)
        throws Throwable {
      String line =
          String.format(
              "seed %s: replay with %s -D%s=%s",
              SeedText.format(seed),
              quoted("-Dtest=" + test.substring(test.lastIndexOf('.') + 1)),
              SeedRange.SEED_PROPERTY,
              SeedText.format(seed));
      System.err.println(line);
      throwable.addSuppressed(new SeedNote(line));
      throw throwable;
    }
  }

  /**
   * Returns text that a shell passes on unchanged, even if the name of a nested class has a dollar
   * sign.
   */
  private static String quoted(String argument) {
    return argument.indexOf('$') < 0 ? argument : "'" + argument + "'";
  }

  /** Carries the replay line inside the failure, where every report shows it. */
  private static final class SeedNote extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SeedNote(String line) {
      super(line, null, false, false);
    }
  }
}
