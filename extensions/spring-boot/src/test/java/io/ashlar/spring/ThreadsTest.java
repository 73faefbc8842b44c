package io.ashlar.spring;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaConstructorCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

class ThreadsTest {
  /** Such a thread would inherit the user and the trace of the request that happens to start it. */
  @Test
  void starterCreatesNoThreadItself() {
    Set<String> creators =
        Set.of(Thread.class.getName(), CustomizableThreadFactory.class.getName());

    noClasses()
        .should()
        .callConstructorWhere(
            DescribedPredicate.<JavaConstructorCall>describe(
                "it creates threads", call -> creators.contains(call.getTargetOwner().getName())))
        .check(
            new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.ashlar.spring"));
  }
}
