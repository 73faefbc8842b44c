package io.ashlar.rpc.client;

import io.ashlar.rpc.call.MethodSignature;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns calls on a client's service proxy into remote calls. */
final class ServiceProxy implements InvocationHandler {
  private final Class<?> service;
  private final ClientEngine client;
  private final Map<Method, RemoteMethod> methods = new HashMap<>();

  /** Default methods run in the client. They may call the abstract methods, which are remote. */
  private final Map<Method, MethodHandle> defaults = new HashMap<>();

  ServiceProxy(Class<?> service, ClientEngine client, Map<String, RemoteMethod> byName) {
    this.service = service;
    this.client = client;
    for (MethodSignature signature : MethodSignature.of(service)) {
      RemoteMethod remote = byName.get(signature.name());
      if (remote != null) {
        addAll(signature.method(), remote);
      }
    }
    for (Method method : service.getMethods()) {
      if (!Modifier.isStatic(method.getModifiers()) && method.isDefault()) {
        defaults.put(method, handleOf(method));
      }
    }
  }

  /** Registers every declaration of a method, because an interface may redeclare one. */
  private void addAll(Method method, RemoteMethod remote) {
    for (Method same : service.getMethods()) {
      if (same.getName().equals(method.getName())
          && Arrays.equals(same.getParameterTypes(), method.getParameterTypes())) {
        methods.put(same, remote);
      }
    }
  }

  private static MethodHandle handleOf(Method method) {
    Class<?> owner = method.getDeclaringClass();
    ServiceProxy.class.getModule().addReads(owner.getModule());
    try {
      return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
          .unreflectSpecial(method, owner);
    } catch (IllegalAccessException e) {
      throw new IllegalArgumentException(
          "the default method "
              + method
              + " cannot be called; its module must open "
              + owner.getPackageName()
              + " to io.ashlar.rpc",
          e);
    }
  }

  @SuppressWarnings("ReferenceEquality") // equals of the proxy would come back here
  private static boolean isSame(Object proxy, @Nullable Object @Nullable [] arguments) {
    return arguments != null && proxy == arguments[0];
  }

  @Override
  public @Nullable Object invoke(
      Object proxy, Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
    RemoteMethod remote = methods.get(method);
    if (remote != null) {
      return client.invoke(remote, arguments);
    }
    MethodHandle local = defaults.get(method);
    if (local != null) {
      MethodHandle bound = local.bindTo(proxy);
      return arguments == null ? bound.invokeWithArguments() : bound.invokeWithArguments(arguments);
    }
    return switch (method.getName()) {
      case "equals" -> isSame(proxy, arguments);
      case "hashCode" -> System.identityHashCode(proxy);
      default -> service.getSimpleName() + " of " + client;
    };
  }
}
