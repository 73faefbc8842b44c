package io.ashlar.spring.config;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;

/**
 * Finds the class of a bean that has not been created, from the {@code new} expressions in its
 * factory method. Creating the bean to look at it would defeat its laziness.
 */
final class LazyBeans {
  private LazyBeans() {}

  /** Returns the factory method of a bean that does not exist yet, or null. */
  static @Nullable Method factoryOf(String name, ConfigurableListableBeanFactory beans) {
    return beans.containsBeanDefinition(name)
            && !beans.containsSingleton(name)
            && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
        ? definition.getResolvedFactoryMethod()
        : null;
  }

  /** Returns the subtypes of its return type that a method of the application instantiates. */
  static List<Class<?>> classesCreatedBy(Method method) {
    if (method.getDeclaringClass().getName().startsWith("org.springframework.")) {
      return List.of();
    }
    ClassLoader loader = method.getDeclaringClass().getClassLoader();
    return instantiatedIn(method).stream()
        .filter(created -> ClassUtils.isPresent(created, loader))
        .<Class<?>>map(created -> ClassUtils.resolveClassName(created, loader))
        .filter(method.getReturnType()::isAssignableFrom)
        .toList();
  }

  private static List<String> instantiatedIn(Method method) {
    List<String> names = new ArrayList<>();
    MethodVisitor collector =
        new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
          @Override
          public void visitTypeInsn(int opcode, String type) {
            if (opcode == Opcodes.NEW) {
              names.add(Type.getObjectType(type).getClassName());
            }
          }
        };
    ClassVisitor selector =
        new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
          @Override
          public @Nullable MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            return name.equals(method.getName()) ? collector : null;
          }
        };
    Class<?> owner = method.getDeclaringClass();
    try (InputStream in =
        new ClassPathResource(ClassUtils.getClassFileName(owner), owner).getInputStream()) {
      new ClassReader(in).accept(selector, ClassReader.SKIP_DEBUG);
    } catch (IOException | IllegalArgumentException noReadableClassFile) {
      return List.of(); // The bean is still checked when it is created.
    }
    return List.copyOf(names);
  }
}
