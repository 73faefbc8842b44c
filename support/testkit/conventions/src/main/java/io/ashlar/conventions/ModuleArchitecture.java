package io.ashlar.conventions;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SliceRule;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.platform.commons.annotation.Testable;

/**
 * The architecture rules of a module, as tests that its own test class inherits.
 *
 * <pre>{@code
 * class ArchitectureTest extends ModuleArchitecture {
 *   ArchitectureTest() {
 *     super("io.ashlar.cache", "org.slf4j..", "io.micrometer.core..");
 *   }
 * }
 * }</pre>
 *
 * <p>The rules: the module depends only on the named packages, its packages have no dependency
 * cycles, it waits for futures only through a class named {@code Blocking}, and each test is in a
 * class whose name ends in {@code Test}, because the build runs no others. The root package counts
 * as a package of its own, so a cycle between it and another package is found, too.
 */
@Tag("lint") // Runs with the linters, because importing the classes takes seconds in each module.
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // All rules share the imported classes.
public abstract class ModuleArchitecture {
  private static final Pattern TEST_CLASS = Pattern.compile(".*/\\w*Test(\\$[^/]*)?\\.class");

  private final String root;
  private final String[] dependencies;
  private @Nullable JavaClasses mainClasses;

  /**
   * Creates the rules of a module.
   *
   * @param root the root package of the module
   * @param dependencies other packages on which it may depend, in ArchUnit's notation: {@code
   *     "org.slf4j.."} includes subpackages. The JDK's packages {@code java..} and the annotations
   *     of JSpecify and Error Prone are always allowed.
   */
  protected ModuleArchitecture(String root, String... dependencies) {
    this.root = Objects.requireNonNull(root, "root");
    this.dependencies =
        Stream.concat(
                Stream.of(
                    "java..", "org.jspecify..", "com.google.errorprone.annotations..", root + ".."),
                Stream.of(dependencies))
            .toArray(String[]::new);
  }

  /**
   * Returns packages that may depend on the root package although it depends on them. Each one
   * should have a documented reason.
   *
   * @return names relative to the root package, for example {@code "policy"}; none unless
   *     overridden
   */
  protected Set<String> cyclesWithRoot() {
    return Set.of();
  }

  /** {@return the classes of the module without its tests, for further rules} */
  protected final JavaClasses mainClasses() {
    JavaClasses classes = mainClasses;
    if (classes == null) {
      classes = classesOf(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS);
      mainClasses = classes;
    }
    return classes;
  }

  private JavaClasses classesOf(ImportOption option) {
    return new ClassFileImporter().withImportOption(option).importPackages(root);
  }

  /** Checks the dependencies of the module. */
  @Test
  public final void dependsOnlyOnTheNamedPackages() {
    classes()
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(dependencies)
        .check(mainClasses());
  }

  /** Checks the dependencies between the packages of the module. */
  @Test
  public final void hasNoDependencyCycles() {
    withoutCycles(root, cyclesWithRoot()).check(mainClasses());
  }

  /**
   * Checks that no cycle of references between source files has more than a number of files.
   *
   * @param maxFiles the size of the largest strongly connected component that is allowed
   */
  protected final void assertCyclesHaveAtMost(int maxFiles) {
    assertCyclesHaveAtMost(maxFiles, root + "..");
  }

  /**
   * Checks the cycles among the source files of some packages.
   *
   * @param maxFiles the size of the largest strongly connected component that is allowed
   * @param packages in ArchUnit's notation
   */
  protected final void assertCyclesHaveAtMost(int maxFiles, String packages) {
    Set<String> largest = FileCycles.largest(mainClasses().that(resideInAPackage(packages)));
    if (largest.size() > maxFiles) {
      throw new AssertionError(largest.size() + " files form a cycle: " + largest);
    }
  }

  /**
   * Returns the classes that may wait for a future themselves, instead of leaving that to a class
   * named {@code Blocking}. Each one should have a documented reason.
   *
   * @return simple names of top-level classes; none unless overridden
   */
  protected Set<String> mayWaitForFutures() {
    return Set.of();
  }

  /**
   * Checks that no class waits with a future's own methods. In a {@code ForkJoinPool}, those of a
   * {@code CompletableFuture} run other tasks of the application, and most others block the pool.
   */
  @Test
  public final void waitsForFuturesOnlyThroughBlocking() {
    List<String> waits = directWaits(mainClasses(), mayWaitForFutures());
    if (!waits.isEmpty()) {
      throw new AssertionError("use Blocking, or resultNow() of a complete future: " + waits);
    }
  }

  /** Describes each call of a method that waits for a future, outside the allowed classes. */
  static List<String> directWaits(JavaClasses classes, Set<String> allowed) {
    return classes.stream()
        .filter(type -> !allowed.contains(outermost(type).getSimpleName()))
        .filter(type -> !outermost(type).getSimpleName().equals("Blocking"))
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
        .filter(access -> waitsForAFuture(access.getTargetOwner(), access.getName()))
        .map(JavaAccess::getDescription)
        .sorted()
        .toList();
  }

  /** Compares names too, because the classes of other libraries are not imported. */
  private static boolean waitsForAFuture(JavaClass owner, String method) {
    return owner.getSimpleName().equals("LettuceFutures")
        || ((method.equals("get") || method.equals("join"))
            && (owner.getName().matches(".*Future(Task)?") || owner.isAssignableTo(Future.class)));
  }

  /** Checks the names of the test classes. */
  @Test
  public final void hasEachTestInAClassThatTheBuildRuns() {
    methods()
        .that()
        .areMetaAnnotatedWith(Testable.class)
        .should()
        .beDeclaredInClassesThat(
            DescribedPredicate.describe(
                "are abstract or belong to a class named ...Test", ModuleArchitecture::isRun))
        .allowEmptyShould(true)
        .check(classesOf(ModuleArchitecture::isTestCodeWithAnotherName));
  }

  /** Skips the classes whose names are right, because importing them takes seconds. */
  private static boolean isTestCodeWithAnotherName(Location location) {
    return ImportOption.Predefined.ONLY_INCLUDE_TESTS.includes(location)
        && !location.matches(TEST_CLASS);
  }

  /**
   * Returns a rule that the packages below {@code root}, and {@code root} itself, have no cycle.
   */
  static SliceRule withoutCycles(String root, Set<String> exceptions) {
    SliceRule rule = slices().assignedFrom(new Packages(root)).should().beFreeOfCycles();
    for (String exception : exceptions) {
      rule =
          rule.ignoreDependency(
              resideInAPackage(root + "." + exception + ".."), resideInAPackage(root));
    }
    return rule;
  }

  /** Returns whether the build runs the tests of a class, or leaves them to subclasses. */
  static boolean isRun(JavaClass owner) {
    return outermost(owner).getSimpleName().endsWith("Test")
        || owner.getModifiers().contains(JavaModifier.ABSTRACT);
  }

  private static JavaClass outermost(JavaClass type) {
    return type.getEnclosingClass().map(ModuleArchitecture::outermost).orElse(type);
  }

  /** One slice for the root package, and one for each package directly below it. */
  private record Packages(String root) implements SliceAssignment {
    @Override
    public String getDescription() {
      return "packages of " + root;
    }

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      String name = type.getPackageName();
      if (name.equals(root)) {
        return SliceIdentifier.of("root");
      }
      if (!name.startsWith(root + ".")) {
        return SliceIdentifier.ignore();
      }
      return SliceIdentifier.of(name.substring(root.length() + 1).split("\\.", 2)[0]);
    }
  }
}
