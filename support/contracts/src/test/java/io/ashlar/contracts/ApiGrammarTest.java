package io.ashlar.contracts;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.ashlar.conventions.MarkdownSnippets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** One name for each idea, in the exported packages of all modules. */
class ApiGrammarTest {
  private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");
  private static final Pattern EXPORTED = Pattern.compile("exports\\s+([\\w.]+)\\s*;");

  /** Names that are not used, and the names to use. */
  private static final Map<String, String> RENAMED =
      Map.ofEntries(
          Map.entry("execute", "call"),
          Map.entry("stage", "callAsync"),
          Map.entry("patience", "maxWait"),
          Map.entry("longestWait", "maxWait"),
          Map.entry("changeLimit", "setLimit"),
          Map.entry("switchPolicy", "setPolicy"),
          Map.entry("maximumDirty", "maxDirty"),
          Map.entry("maximumBatch", "maxBatch"),
          Map.entry("recordExceptions", "failureIf"),
          Map.entry("ignoreExceptions", "failureIf"),
          Map.entry("dropIf", "failureIf"),
          Map.entry("rejectedIf", "failureIf"),
          Map.entry("retryOn", "retryIf"),
          Map.entry("deadLetters", "onDeadLetter"),
          Map.entry("observer", "onEvent"),
          Map.entry("onLateResult", "onUnclaimed"),
          Map.entry("refused", "rejected"),
          Map.entry("refusals", "rejections"),
          Map.entry("salvage", "repair"),
          Map.entry("verifyChecksums", "verify"),
          Map.entry("compactMajor", "compact"),
          Map.entry("multiGet", "getAll"),
          Map.entry("damage", "corruption"),
          Map.entry("lives", "incarnations"));

  /** Methods that still have an old name. Remove them here when they are renamed; add none. */
  private static final Set<String> OFFENDERS = Set.of();

  @Test
  void usesOneNameForEachIdea() throws IOException {
    Set<String> exported = exportedPackages();
    JavaClasses classes =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages(exported);
    Set<String> found = new TreeSet<>();

    for (JavaClass type : classes) {
      if (exported.contains(type.getPackageName())
          && type.getModifiers().contains(JavaModifier.PUBLIC)) {
        type.getMethods().stream()
            .filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC))
            .filter(ApiGrammarTest::hasOldName)
            .forEach(method -> found.add(type.getSimpleName() + "." + method.getName()));
      }
    }

    assertThat(exported).as("packages").hasSizeGreaterThan(20);
    assertThat(found).isEqualTo(new TreeSet<>(OFFENDERS));
  }

  private static boolean hasOldName(JavaMethod method) {
    boolean isTicker =
        method.getRawParameterTypes().size() == 1
            && method.getRawParameterTypes().get(0).isEquivalentTo(LongSupplier.class);
    return RENAMED.containsKey(method.getName())
        || (isTicker && Set.of("clock", "nanoTime", "time").contains(method.getName()));
  }

  private static Set<String> exportedPackages() throws IOException {
    Set<String> packages = new TreeSet<>();
    Path root = MarkdownSnippets.moduleDirectory().resolve("../..");
    Matcher modules = MODULE.matcher(Files.readString(root.resolve("pom.xml")));
    while (modules.find()) {
      Path info = root.resolve(modules.group(1)).resolve("src/main/java/module-info.java");
      if (Files.exists(info)) {
        Matcher exports = EXPORTED.matcher(Files.readString(info));
        while (exports.find()) {
          packages.add(exports.group(1));
        }
      }
    }
    return packages;
  }
}
