package io.ashlar.spring.messaging;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.inbox.InboxBuilder;
import io.ashlar.messaging.inbox.Message;
import io.ashlar.spring.InboxListener;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A method with {@link InboxListener}, and the bean on which it is called. */
record ListenerMethod(
    String topic,
    String group,
    Object bean,
    Method method,
    Class<?> payloadType,
    String typeName,
    int isolation) {
  static List<ListenerMethod> findAll(ConfigurableListableBeanFactory beans) {
    List<ListenerMethod> found = new ArrayList<>();
    MethodIntrospector.MetadataLookup<InboxListener> lookup =
        method -> AnnotatedElementUtils.findMergedAnnotation(method, InboxListener.class);
    for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
      if (ScopedProxyUtils.isScopedTarget(name)) {
        continue; // Its proxy is a bean, too.
      }
      Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
      if (type != null && !type.getName().startsWith("org.springframework.")) {
        Class<?> userType = ClassUtils.getUserClass(type);
        MethodIntrospector.selectMethods(userType, lookup)
            .forEach((method, annotation) ->
                found.add(of(beans, beans.getBean(name), userType, method, annotation)));
      }
    }
    return found;
  }

  private static ListenerMethod of(
      ConfigurableListableBeanFactory beans,
      Object bean,
      Class<?> owner,
      Method method,
      InboxListener annotation) {
    ResolvableType payload = ResolvableType.NONE;
    if (method.getParameterCount() == 1 && method.getReturnType() == void.class) {
      ResolvableType parameter = ResolvableType.forMethodParameter(method, 0, owner);
      payload = parameter.resolve() == Message.class ? parameter.getGeneric(0) : parameter;
    }
    Class<?> payloadType = payload.resolve();
    if (payloadType == null || payload.hasGenerics()) {
      throw new IllegalArgumentException(
          "@InboxListener "
              + method
              + " must return void and have one parameter: a payload that is not generic, or a Message of it");
    }
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    return new ListenerMethod(
        requireNonNull(beans.resolveEmbeddedValue(annotation.topic())),
        requireNonNull(beans.resolveEmbeddedValue(annotation.group())),
        bean,
        invocable,
        ClassUtils.resolvePrimitiveIfNecessary(payloadType),
        annotation.type(),
        ListenerAnnotations.isolationOf(method, owner));
  }

  String inboxName() {
    return group + "/" + topic;
  }

  void registerWith(InboxBuilder builder) {
    try {
      if (typeName.isEmpty()) {
        builder.on(payloadType, (connection, message) -> call(message));
      } else {
        builder.on(typeName, payloadType, (connection, message) -> call(message));
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("@InboxListener " + method + ": " + e.getMessage(), e);
    }
  }

  private void call(Message<?> message) throws Exception {
    try {
      method.invoke(
          bean, method.getParameterTypes()[0] == Message.class ? message : message.payload());
    } catch (InvocationTargetException e) {
      ReflectionUtils.rethrowException(e.getTargetException());
    }
  }
}
