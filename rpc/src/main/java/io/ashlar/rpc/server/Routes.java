package io.ashlar.rpc.server;

import io.ashlar.network.codec.JsonCodec;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.call.MethodSignature;
import io.ashlar.rpc.http.Examples;
import io.ashlar.rpc.http.Response;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The paths of a server in HTTP: {@code /Service/method} for each method, and {@code /Service} for
 * the listing of a service. A service has its full name, and also its simple name if that is
 * unique. Immutable.
 */
public final class Routes {
  private static final Logger LOG = LoggerFactory.getLogger(Routes.class);

  private final JsonCodec json;
  private final Map<String, ServedCall.Target> calls = new HashMap<>();
  private final Map<String, ServedCall.Target> listings = new HashMap<>();

  /** The paths of the methods that need the binary protocol. */
  private final Set<String> streams = new HashSet<>();

  /**
   * Creates the routes of some methods.
   *
   * @throws IllegalArgumentException if a parameter has no name
   */
  public Routes(Collection<ServedMethod> methods, JsonCodec codec) {
    this.json = codec.withNamedParameters();
    Map<String, List<ServedMethod>> services =
        methods.stream()
            .collect(
                Collectors.groupingBy(
                    method -> method.name().substring(0, method.name().indexOf('/'))));
    services.forEach((service, own) -> {
      String simple = simpleName(service);
      boolean isUnique =
          services.keySet().stream().filter(other -> simpleName(other).equals(simple)).count() == 1;
      List<String> roots = isUnique ? List.of("/" + service, "/" + simple) : List.of("/" + service);
      ServedCall.Target listing =
          targetOf(listingOf(service, own.stream().filter(Routes::isUnary).toList()));
      roots.forEach(root -> listings.put(root, listing));
      for (ServedMethod method : own) {
        List<String> paths =
            roots.stream().map(root -> root + method.name().substring(service.length())).toList();
        if (isUnary(method)) {
          ServedCall.Target target = targetOf(method);
          paths.forEach(path -> calls.put(path, target));
        } else {
          streams.addAll(paths);
        }
      }
    });
  }

  private static boolean isUnary(ServedMethod method) {
    return method.signature().shape() == 0;
  }

  private static String simpleName(String service) {
    return service.substring(Math.max(service.lastIndexOf('.'), service.lastIndexOf('$')) + 1);
  }

  private ServedCall.Target targetOf(ServedMethod method) {
    MethodSignature signature = method.signature();
    if (signature.parameters().stream().anyMatch(each -> each.name() == null)) {
      throw new IllegalArgumentException(
          method.name()
              + " cannot be called over HTTP without the names of its parameters: compile the interface with -parameters, or give each parameter an @RpcName");
    }
    MethodFormats formats = MethodFormats.of(signature, json);
    return new ServedCall.Target(method, formats, formats.parameters());
  }

  private ServedMethod listingOf(String service, List<ServedMethod> methods) {
    Method describe = MethodSignature.of(Listing.class).get(0).method();
    MethodSignature signature =
        new MethodSignature(
            service + "/(describe)", describe, false, List.of(), Object.class, null, null);
    Listing handler = () -> describe(service, methods);
    return new ServedMethod(signature, handler, List.of(json));
  }

  private static Object describe(String service, List<ServedMethod> methods) {
    List<Object> entries = new ArrayList<>();
    for (ServedMethod method : methods) {
      MethodSignature signature = method.signature();
      Map<String, @Nullable Object> entry = new LinkedHashMap<>();
      entry.put("path", "/" + method.name());
      entry.put("request", Examples.ofParameters(signature.parameters()));
      entry.put("response", signature.hasResult() ? Examples.of(signature.result()) : Map.of());
      entries.add(entry);
    }
    return new TreeMap<>(Map.of("service", service, "methods", entries)).descendingMap();
  }

  /** Returns the method of a path, or null. */
  ServedCall.@Nullable Target call(String path) {
    return calls.get(path);
  }

  /** Returns the listing of a path, or null. */
  ServedCall.@Nullable Target listing(String path) {
    return listings.get(path);
  }

  boolean isStream(String path) {
    return streams.contains(path);
  }

  /** Returns the response for a failure, with its detail in JSON. */
  Response errorOf(Failure failure) {
    String type = failure.detailType();
    byte[] detail = failure.detail();
    if (type == null || detail == null) {
      return Response.error(failure.code(), failure.message());
    }
    if (failure.cause() instanceof RpcException own) {
      try {
        Object value = own.detail(Object.class).orElseThrow();
        return Response.error(
            failure.code(),
            failure.message(),
            type,
            json.format((Type) value.getClass()).encode(value));
      } catch (RuntimeException e) {
        LOG.atError()
            .addKeyValue("type", type)
            .setCause(e)
            .log("the detail of an RpcException cannot be sent as JSON: {}", type);
        return Response.error(failure.code(), failure.message());
      }
    }
    // A declared exception is in JSON already, after its empty description.
    return Response.error(
        failure.code(),
        failure.message(),
        type.substring(type.indexOf(' ') + 1),
        Arrays.copyOfRange(detail, 1, detail.length));
  }
}
