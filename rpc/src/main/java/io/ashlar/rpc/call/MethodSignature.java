package io.ashlar.rpc.call;

import io.ashlar.network.codec.NamedType;
import io.ashlar.rpc.Idempotent;
import io.ashlar.rpc.RpcName;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A method of a service interface, as both sides understand it.
 *
 * @param name the names of the service and the method with a slash between them
 * @param method the Java method
 * @param isAsync whether the caller gets a stage instead of waiting
 * @param parameters the parameters, without a stream
 * @param result the type of the result, without the stage or the stream around it
 * @param parameterStream the stream from the client, or null
 * @param resultStream the stream from the server, or null
 */
public record MethodSignature(
    String name,
    Method method,
    boolean isAsync,
    List<NamedType> parameters,
    Type result,
    @Nullable StreamType parameterStream,
    @Nullable StreamType resultStream) {
  /** The bit of a {@link #shape} for a stream from the server. */
  public static final int RESULT_STREAM = 1;

  /** The bit of a {@link #shape} for a stream from the client. */
  public static final int PARAMETER_STREAM = 2;

  /**
   * Returns the remote methods of an interface. Default and static methods are not among them: they
   * run where they are called.
   *
   * @throws IllegalArgumentException if the interface cannot be a service; names the method
   */
  public static List<MethodSignature> of(Class<?> service) {
    if (!service.isInterface()) {
      throw new IllegalArgumentException(service.getName() + " is not an interface");
    }
    String serviceName = nameOf(service.getAnnotation(RpcName.class), service.getName());
    TypeArguments types = new TypeArguments(service);
    Map<String, MethodSignature> found = new HashMap<>();
    for (Method method : service.getMethods()) {
      if (!Modifier.isAbstract(method.getModifiers()) || isOfObject(method)) {
        continue;
      }
      MethodSignature signature = of(serviceName, method, types);
      MethodSignature other = found.put(signature.name, signature);
      if (other != null && isAnotherMethod(method, other.method)) {
        throw new IllegalArgumentException(
            signature.name
                + " exists twice: "
                + method
                + "; give one of them an @RpcName of its own");
      }
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException(service.getName() + " has no methods");
    }
    List<MethodSignature> sorted = new ArrayList<>(found.values());
    sorted.sort(Comparator.comparing(MethodSignature::name));
    return sorted;
  }

  /** Returns whether two methods differ, as opposed to one redeclaring the other. */
  private static boolean isAnotherMethod(Method one, Method other) {
    return !one.getName().equals(other.getName())
        || !Arrays.equals(one.getParameterTypes(), other.getParameterTypes());
  }

  private static boolean isOfObject(Method method) {
    return Arrays.stream(Object.class.getMethods())
        .anyMatch(known ->
            known.getName().equals(method.getName())
                && Arrays.equals(known.getParameterTypes(), method.getParameterTypes()));
  }

  private static String nameOf(@Nullable RpcName annotation, String name) {
    String chosen = annotation == null ? name : annotation.value();
    if (chosen.isEmpty() || chosen.indexOf('/') >= 0) {
      throw new IllegalArgumentException(
          "@RpcName(\"" + chosen + "\") of " + name + ", must not be empty or have a slash");
    }
    return chosen;
  }

  private static MethodSignature of(String service, Method method, TypeArguments types) {
    String name = service + "/" + nameOf(method.getAnnotation(RpcName.class), method.getName());
    List<NamedType> parameters = new ArrayList<>();
    StreamType in = null;
    for (Parameter each : method.getParameters()) {
      Type type = types.resolve(each.getParameterizedType());
      StreamType stream = StreamType.of(name, each.getType(), type, parameters.size());
      if (stream == null) {
        parameters.add(new NamedType(parameterName(name, each), type, each));
      } else if (in == null) {
        in = stream;
      } else {
        throw new IllegalArgumentException(
            name + " cannot be remote: only one parameter can be a stream");
      }
    }
    Class<?> returned = method.getReturnType();
    Type result = types.resolve(method.getGenericReturnType());
    StreamType out = StreamType.of(name, returned, result, -1);
    boolean isAsync = returned == CompletionStage.class || returned == CompletableFuture.class;
    if (isAsync) {
      if (!(result instanceof ParameterizedType stage)) {
        throw new IllegalArgumentException(
            name + " cannot be remote: its " + returned.getSimpleName() + " needs a type argument");
      }
      result = stage.getActualTypeArguments()[0];
    }
    return new MethodSignature(
        name,
        method,
        isAsync,
        List.copyOf(parameters),
        out == null ? result : out.element(),
        in,
        out);
  }

  private static String parameterName(String method, Parameter parameter) {
    RpcName annotation = parameter.getAnnotation(RpcName.class);
    if (annotation == null && !parameter.isNamePresent()) {
      throw new IllegalArgumentException(
          """
          %s has no parameter names, which are needed to match the arguments of other versions. \
          Give each parameter an @RpcName, or compile the interface with -parameters:
            Maven:  add this to <build><plugins>, and then run "mvn clean":
                    <plugin>
                      <artifactId>maven-compiler-plugin</artifactId>
                      <version>3.16.0</version>
                      <configuration><parameters>true</parameters></configuration>
                    </plugin>
            Gradle: tasks.withType<JavaCompile> { options.compilerArgs.add("-parameters") }
            Kotlin: kotlin { compilerOptions { javaParameters = true } }
          Do not use jlink --strip-debug, which removes the names again.
          """
              .formatted(method));
    }
    return nameOf(annotation, parameter.getName());
  }

  /**
   * Returns which streams the method has, as a combination of {@link #RESULT_STREAM} and {@link
   * #PARAMETER_STREAM}, or 0 for a unary method.
   */
  public int shape() {
    return (resultStream == null ? 0 : RESULT_STREAM)
        | (parameterStream == null ? 0 : PARAMETER_STREAM);
  }

  /** Describes a {@link #shape} in a message. */
  public static String describe(int shape) {
    return switch (shape) {
      case 0 -> "no stream";
      case RESULT_STREAM -> "a stream as its result";
      case PARAMETER_STREAM -> "a stream as a parameter";
      default -> "streams in both directions";
    };
  }

  public boolean isIdempotent() {
    return method.isAnnotationPresent(Idempotent.class);
  }

  public boolean hasResult() {
    return result != void.class && result != Void.class;
  }
}
