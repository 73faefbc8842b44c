package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonProperty.Access;
import io.ashlar.conventions.LogCapture;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.network.codec.StoredAs;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A server with default options exposes neither its port nor fields that are hidden from JSON. */
class ExposureTest {
  record Ignored(String name, @JsonIgnore String secret) {}

  record WriteOnly(@JsonProperty(access = Access.WRITE_ONLY) String secret) {}

  record ReadOnly(@JsonProperty(access = Access.READ_ONLY) String secret) {}

  @JsonIgnoreProperties(value = "api_secret", allowSetters = true)
  record Listed(@StoredAs("key") String apiSecret) {}

  @JsonIncludeProperties("name")
  record Included(String name, String secret) {}

  record Plain(String name, String secret) {}

  record Holder(@JsonIgnoreProperties("secret") List<Plain> users) {}

  @JacksonAnnotationsInside
  @JsonIgnore
  @Retention(RetentionPolicy.RUNTIME)
  @interface Private {}

  record Bundled(@Private String secret) {}

  interface HasSecret {
    @JsonIgnore
    String getSecret();
  }

  static class Account implements HasSecret {
    private String secret;

    @Override
    public String getSecret() {
      return secret;
    }

    @JsonProperty
    public void setSecret(String secret) {
      this.secret = secret;
    }
  }

  sealed interface Either {
    record Left(Map<String, Optional<Ignored>> nested) implements Either {}
  }

  static class Harmless {
    @JsonIgnore transient String secret;

    @JsonIgnore(false)
    String name;

    Harmless next;
  }

  @SuppressWarnings("serial")
  static class Taken extends Exception {
    Ignored by;
  }

  interface Results {
    interface A {
      Ignored get();
    }

    interface B {
      CompletableFuture<WriteOnly> get();
    }

    interface C {
      CloseableIterator<Listed> get();
    }

    interface D {
      Included[] get();
    }

    interface E {
      Holder get();
    }

    interface F {
      Bundled get();
    }

    interface G {
      Account get();
    }

    interface H {
      Either get();
    }

    interface I {
      void get() throws Taken;
    }

    interface J {
      void put(Ignored user);
    }

    interface K {
      void put(CloseableIterator<ReadOnly> users);
    }
  }

  interface Allowed {
    ReadOnly register(WriteOnly user, Account account, Listed listed);

    Harmless get(Plain plain);
  }

  private static <T> RpcServerBuilder serving(Class<T> type) {
    Object handler =
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> null);
    return RpcServer.builder().service(type, type.cast(handler));
  }

  static Class<?>[] leakingServices() {
    return Results.class.getDeclaredClasses();
  }

  @ParameterizedTest
  @MethodSource("leakingServices")
  void hiddenFieldStopsTheBuild(Class<?> service) {
    assertThatIllegalArgumentException()
        .isThrownBy(serving(service).codec(JsonCodec.ofDefaults())::build)
        .withMessageContaining("ecret is hidden from JSON");
  }

  @Test
  void fieldThatIsHiddenOnlyInTheOtherDirectionIsAccepted() {
    serving(Allowed.class).build().close();
  }

  @Test
  void detailWithAHiddenFieldIsNotSent() {
    Results.A handler =
        () -> {
          throw new RpcException(StatusCode.ALREADY_EXISTS, "taken", new Ignored("ann", "hash"));
        };
    try (LogCapture log = LogCapture.of("io.ashlar.rpc.server").quiet();
        RpcServer server = RpcServer.builder().service(Runnable.class, handler::get).build();
        RpcClient client =
            RpcClient.builder()
                .address("localhost", server.port())
                .timeout(Duration.ofMinutes(1))
                .build()) {
      assertThatExceptionOfType(RpcException.class)
          .isThrownBy(client.service(Runnable.class)::run)
          .satisfies(failure -> assertThat(failure.detail(Ignored.class)).isEmpty());
      log.awaitMessage("cannot be sent");
    }
  }

  @Test
  void serverWithoutAPortOrAnAddressListensOnLoopback() {
    try (RpcServer unnamed = serving(Allowed.class).build();
        RpcServer named = serving(Allowed.class).port(0).build()) {
      assertThat(unnamed.address().getAddress().isLoopbackAddress()).isTrue();
      assertThat(named.address().getAddress().isAnyLocalAddress()).isTrue();
    }
  }
}
