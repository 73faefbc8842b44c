package io.ashlar.spring.config;

import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Evaluates {@link ConditionalOnPart} once the application's own beans are defined. */
final class PartCondition implements ConfigurationCondition {
  @Override
  public ConfigurationPhase getConfigurationPhase() {
    return ConfigurationPhase.REGISTER_BEAN;
  }

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    Environment environment = context.getEnvironment();
    ListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
    Part[] parts =
        metadata.getAnnotations().get(ConditionalOnPart.class).getEnumArray("value", Part.class);
    return parts.length == 0
        ? Stream.of(Part.values())
            .anyMatch(part -> part.isDisabled(environment) || part.isRequested(environment, beans))
        : Stream.of(parts)
            .anyMatch(
                part -> !part.isDisabled(environment) && part.isRequested(environment, beans));
  }
}
