package io.ashlar.spring.config;

import io.ashlar.spring.Guarded;
import io.ashlar.spring.InboxListener;
import io.ashlar.spring.RpcService;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.ReflectionUtils;

/**
 * A part of the starter. It is active only if the application has one of its properties or its
 * annotation.
 */
public enum Part {
  /** The cache manager. */
  CACHE(null, null),
  /** Guarded methods. */
  GUARDS(Guarded.class, "ashlarGuardedAdvisor"),
  /** Balancing of HTTP requests. */
  HTTP(null, null),
  /** The outbox and the inboxes. */
  MESSAGING(InboxListener.class, "ashlarInboxes"),
  /** Remote calls. */
  RPC(RpcService.class, "ashlarRpcServer"),
  /** The balancer inside Spring Cloud LoadBalancer. */
  SPRING_CLOUD(null, null);

  static final String DISABLED = "ashlar.disabled";

  private final @Nullable Class<? extends Annotation> annotation;

  /** The name of the bean that gives the annotation its effect. */
  private final @Nullable String servingBean;

  Part(@Nullable Class<? extends Annotation> annotation, @Nullable String servingBean) {
    this.annotation = annotation;
    this.servingBean = servingBean;
  }

  ConfigurationPropertyName prefix() {
    return ConfigurationPropertyName.of(
        "ashlar." + name().toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  /**
   * {@return whether the application has switched this part off}
   *
   * @param environment the application's properties
   */
  public boolean isDisabled(Environment environment) {
    Binder binder = Binder.get(environment);
    return binder.bind(DISABLED, Bindable.setOf(Part.class)).orElse(Set.of()).contains(this)
        || !binder.bind(prefix() + ".enabled", Boolean.class).orElse(true);
  }

  boolean isRequested(Environment environment, ListableBeanFactory beans) {
    return StreamSupport.stream(ConfigurationPropertySources.get(environment).spliterator(), false)
            .anyMatch(source ->
                source.containsDescendantOf(prefix()) == ConfigurationPropertyState.PRESENT)
        || findAnnotatedBean(beans).isPresent();
  }

  /**
   * Returns whether this part's annotation would have no effect, because the bean that implements
   * it is missing although the part has not been disabled.
   */
  boolean isUnserved(Environment environment, ListableBeanFactory beans) {
    return servingBean != null && !beans.containsBean(servingBean) && !isDisabled(environment);
  }

  /** Fails if a bean's declared type has this part's annotation. */
  void requireUnused(ListableBeanFactory beans) {
    findAnnotatedBean(beans).ifPresent(this::reject);
  }

  /** Fails if a bean's actual class has this part's annotation. */
  void requireUnused(String bean, Class<?> type) {
    if (annotationType().filter(found -> isAnnotated(type, found)).isPresent()) {
      reject(bean);
    }
  }

  /**
   * Fails if a bean's actual class has this part's annotation, but its declared type hides that.
   * Servers and inboxes find their beans once, at the start, whereas guards see each new bean.
   */
  void requireVisible(String bean, Method factory, Class<?> actual) {
    if (this == GUARDS) {
      return;
    }
    annotationType()
        .filter(found ->
            isAnnotated(actual, found)
                && !isAnnotated(factory.getReturnType(), found)
                && !AnnotatedElementUtils.hasAnnotation(factory, found))
        .ifPresent(found -> {
          throw new IllegalStateException(
              "@%s of %s would have no effect, because the lazy bean %s is declared with another type. Declare %s as the return type of its @Bean method, or add @Lazy(false)"
                  .formatted(
                      found.getSimpleName(), actual.getName(), bean, actual.getSimpleName()));
        });
  }

  private void reject(String bean) {
    throw new IllegalStateException(
        "@%s on the bean %s would have no effect. Add the module%s for %s, or list that part in %s"
            .formatted(
                annotationType().orElseThrow().getSimpleName(),
                bean,
                this == MESSAGING ? " and a DataSource" : " and a property",
                prefix(),
                DISABLED));
  }

  private Optional<Class<? extends Annotation>> annotationType() {
    return Optional.ofNullable(annotation);
  }

  private Optional<String> findAnnotatedBean(ListableBeanFactory beans) {
    return annotationType()
        .flatMap(found ->
            Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                .filter(bean ->
                    isAnnotated(beans.getType(bean, false), found)
                        || beans.findAnnotationOnBean(bean, found, false) != null)
                .findFirst());
  }

  private static boolean isAnnotated(
      @Nullable Class<?> type, Class<? extends Annotation> annotation) {
    if (type == null || type.getName().startsWith("org.springframework.")) {
      return false;
    }
    try {
      return AnnotatedElementUtils.hasAnnotation(type, annotation)
          || Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
              .anyMatch(method -> AnnotatedElementUtils.hasAnnotation(method, annotation));
    } catch (IllegalStateException refersToAnAbsentLibrary) {
      return false;
    }
  }
}
