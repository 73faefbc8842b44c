package io.ashlar.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import io.ashlar.network.Tls;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.PushStream;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcName;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.RpcServerBuilder;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.server.Engines;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCredentials;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("server")
class GrpcServerTest {
  private static final io.grpc.Metadata.Key<String> AUTHORIZATION =
      io.grpc.Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  @RpcName("demo.Probe")
  interface Probe {
    CompletableFuture<String> ask();
  }

  private final Samples.Handler handler = new Samples.Handler();
  private final RpcServerBuilder builder =
      RpcServer.builder().service(Samples.Types.class, handler);
  private ChannelCredentials credentials = InsecureChannelCredentials.create();
  private RpcServer server;
  private GrpcServer grpc;
  private ReflectiveClient client;

  private void start(UnaryOperator<GrpcServerBuilder> options) {
    server = builder.build();
    grpc = options.apply(GrpcServer.builder(server).reflection(true)).build();
    client = new ReflectiveClient(grpc.port(), credentials);
  }

  private void start() {
    start(options -> options);
  }

  private long usedBytes() {
    return Engines.of(server).handlers().budget().usedBytes();
  }

  @AfterEach
  void releasesAllMemory() {
    client.close();
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .until(this::usedBytes, used -> used == 0);
    grpc.close();
    server.close();
  }

  @Test
  void onlyANamedPortIsOpenToOtherMachines() {
    start();
    try (GrpcServer named = GrpcServer.builder(server).port(0).build();
        RpcServer confined = builder.listenAddress(new InetSocketAddress("localhost", 0)).build();
        GrpcServer inherited = GrpcServer.builder(confined).port(0).build()) {
      assertThat(grpc.address().getAddress().isLoopbackAddress()).isTrue();
      assertThat(named.address().getAddress().isAnyLocalAddress()).isTrue();
      assertThat(inherited.address().getAddress().isLoopbackAddress()).isTrue();
    }
  }

  @Test
  void everyTypeRoundTrips() throws Exception {
    start();

    String sample = client.call("Types/sample", "");

    assertThat(sample)
        .contains(
            "id: 1234567890123456789",
            "number: 0",
            "amount: \"10.10\"",
            "nanos: -500000000",
            "color: RED")
        .doesNotContain("unset");
    assertThat(client.call("Types/isSample", "value {" + sample + "}")).isEqualTo("value: true");
    assertThat(
            client.call(
                "Types/isSample", "value {" + sample.replace("tiny: -1", "tiny: 300") + "}"))
        .contains("INVALID_ARGUMENT", "Everything.tiny");
  }

  @Test
  void missingArgumentTakesItsDefaultOrFailsTheCall() throws Exception {
    start();
    int code = client.method("Types/fail").getInputType().findFieldByName("code").getNumber();

    assertThat(client.call("Types/add", "left: 0")).isEqualTo("value: 1");
    assertThat(client.call("Types/add", "left: 0 right: 0")).isEqualTo("value: 0");
    assertThat(client.call("Types/add", "right: 2"))
        .contains("INVALID_ARGUMENT", "left is missing");
    assertThat(client.call("Types/fail", "code: 0")).contains("code is missing");
    assertThat(
            client.call(
                "Types/fail",
                Timestamp.newBuilder()
                    .setUnknownFields(
                        UnknownFieldSet.newBuilder().mergeVarintField(code, 7).build())
                    .build()))
        .contains("has no constant");
    assertThat(client.call("Types/add")).contains("no request message");
    assertThat(client.call("Types/add", "left: 1", "left: 2")).contains("only one request");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requestOfAnotherVersionIsNeverMisread(boolean ignoresUnknownFields) throws Exception {
    start(options -> ignoresUnknownFields ? options.ignoreUnknownFields() : options);
    int left = client.method("Types/add").getInputType().findFieldByName("left").getNumber();

    assertThat(left).as("numbers must never change").isEqualTo(8_049_448);
    assertThat(add(UnknownFieldSet.newBuilder().mergeVarintField(left, 2).mergeVarintField(9, 9)))
        .contains(ignoresUnknownFields ? "value: 3" : "no field with the number 9");
    assertThat(add(UnknownFieldSet.newBuilder().mergeLengthDelimitedField(left, ByteString.EMPTY)))
        .contains("left has another type");
    assertThat(
            add(
                UnknownFieldSet.newBuilder()
                    .addField(
                        left, UnknownFieldSet.Field.newBuilder().addVarint(1L << 32).build())))
        .contains("is not a valid int");
  }

  private String add(UnknownFieldSet.Builder fields) throws Exception {
    return client.call(
        "Types/add", Timestamp.newBuilder().setUnknownFields(fields.build()).build());
  }

  @Test
  void statusCodesKeepTheirNames() throws Exception {
    start();

    for (StatusCode code :
        EnumSet.complementOf(EnumSet.of(StatusCode.UNKNOWN, StatusCode.INTERNAL))) {
      assertThat(client.call("Types/fail", "code: " + code)).isEqualTo(code + ": on purpose");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void allKindsOfStreamsWork(boolean authenticates) throws Exception {
    if (authenticates) {
      builder.authenticator(call -> () -> "ada");
    }
    start();
    String large = "content: \"" + "a".repeat(100_000) + "\"";

    assertThat(client.call("Types/count", "limit: 2")).isEqualTo("value: 1, value: 2");
    assertThat(client.call("Types/join", "separator: '-'", "stream_item: 'a'", "stream_item: 'b'"))
        .isEqualTo("value: \"a-b\"");
    assertThat(client.call("Types/join", "separator: '-' stream_item: 'a'"))
        .contains("only the arguments");
    assertThat(client.call("Types/join", "separator: '-'", "separator: '+'"))
        .contains("only the arguments");
    assertThat(client.call("Types/echo")).isEmpty();
    client.options = client.options.withCompression("gzip");
    assertThat(client.call("Types/echo", large, large, large))
        .isEqualTo(String.join(", ", large, large, large));
    assertThat(client.start("Types/count", "limit: 3000").results()).hasSize(3_000);
  }

  @Test
  void cancellationClosesTheSource() throws Exception {
    start();
    var exchange = client.start("Types/count", "limit: 9000000000");
    await().until(() -> handler.counted.get() > 0);

    exchange.call.cancel("enough", null);

    assertThat(handler.countClosed.get()).isTrue();
  }

  @Test
  void unreadResponsesOfOneClientLeaveMemoryForOthers() throws Exception {
    builder
        .maxBufferedBytes(16 << 20)
        .service(Probe.class, () -> CompletableFuture.completedFuture("a".repeat(3 << 20)));
    start();
    for (int i = 1; i <= 2; i++) {
      client.start("Probe/ask", "");
      long held = i * (3L << 20);
      await().until(() -> usedBytes() > held);
    }
    assertThat(client.call("Probe/ask", "")).startsWith("RESOURCE_EXHAUSTED");

    try (ReflectiveClient bystander = new ReflectiveClient(grpc.port(), credentials)) {
      assertThat(bystander.start("Probe/ask", "").results()).hasSize(1);
    }
    assertThat(usedBytes()).isLessThan(16 << 20);
  }

  @Test
  void identityDeadlineMetadataAndInterceptorsCarryOver() throws Exception {
    builder
        .authenticator(call -> {
          if (call.metadata().get("authorization") == null) {
            throw new RpcException(StatusCode.UNAUTHENTICATED, "no token");
          }
          return () -> "ada";
        })
        .interceptor((call, next) -> {
          call.setResponseMetadata(call.metadata());
          return next.call();
        })
        .service(
            Probe.class,
            () ->
                CompletableFuture.completedFuture(
                    RpcServer.currentCall().principal().getName()
                        + " "
                        + TimeUnit.NANOSECONDS.toHours(
                            io.ashlar.resilience.Deadline.current().leftNanos())));
    start();
    assertThat(client.call("Probe/ask", "")).isEqualTo("UNAUTHENTICATED: no token");
    io.grpc.Metadata.Key<byte[]> binary =
        io.grpc.Metadata.Key.of("id-bin", Metadata.BINARY_BYTE_MARSHALLER);
    io.grpc.Metadata.Key<String> trace =
        io.grpc.Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);
    client.headers.put(AUTHORIZATION, "a");
    client.headers.put(binary, new byte[] {-1});
    client.headers.put(trace, "00-1-2-01");
    client.options = client.options.withDeadlineAfter(150, TimeUnit.MINUTES);

    var exchange = client.start("Probe/ask", "");

    assertThat(exchange.results().toString()).contains("ada 2");
    assertThat(exchange.trailers.get(binary)).containsExactly(-1);
    assertThat(exchange.trailers.get(trace)).isEqualTo("00-1-2-01");
    client.headers.put(AUTHORIZATION, "b");
    assertThat(client.call("Probe/ask", "")).contains("2 authorization headers");
  }

  @Test
  void closingTheRpcServerDrainsThePort() throws Exception {
    CompletableFuture<String> answer = new CompletableFuture<>();
    builder.maxCalls(1).service(Probe.class, () -> answer);
    start();
    assertThat(
            HealthGrpc.newBlockingStub(client.channel)
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus())
        .isEqualTo(ServingStatus.SERVING);
    var running = client.start("Probe/ask", "");
    assertThat(client.call("Probe/ask", "")).startsWith("RESOURCE_EXHAUSTED");

    Thread closer = new Thread(server::close);
    closer.start();
    await().until(() -> client.call("Probe/ask", "").startsWith("UNAVAILABLE"));
    answer.complete("late");

    assertThat(running.results()).hasSize(1);
    closer.join();
  }

  @Test
  void rateLimitCarriesItsDelayAsPushback() throws Exception {
    builder.service(
        Probe.class,
        () -> CompletableFuture.failedFuture(new RateLimitedException("quota", 1, 1_500_000)));
    start();

    ReflectiveClient.Exchange<?> exchange = client.start("Probe/ask", "");

    assertThat(exchange.finish().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(
            exchange.trailers.get(
                Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER)))
        .isEqualTo("2");
  }

  @RpcName("demo.Feed")
  interface Feed {
    CloseableIterator<String> subscribe();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingEndsASubscriptionWithoutDrainingIt(boolean closesOnlyThePort) throws Exception {
    PushStream<String> events = PushStream.withCapacity(1);
    events.push("first");
    builder.drainTime(Duration.ofHours(1)).service(Feed.class, () -> events);
    start();
    ReflectiveClient.Exchange<?> exchange = client.start("Feed/subscribe", "");
    exchange.call.request(1);
    await().until(() -> exchange.responses.size() == 1);

    if (closesOnlyThePort) {
      grpc.close();
    } else {
      server.close();
    }

    assertThat(exchange.finish().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
  }

  @Test
  void oversizedHealthCheckIsReset() {
    start();

    assertThatThrownBy(() ->
            HealthGrpc.newBlockingStub(client.channel)
                .check(HealthCheckRequest.newBuilder().setService("a".repeat(1 << 20)).build()))
        .hasMessageContaining("RST_STREAM");
  }

  @Test
  void mutualTlsIdentifiesThePeerAndCredentialsAreRequired() throws Exception {
    X509Bundle bundle =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=ada")
            .addSanDnsName("localhost")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    File chain = bundle.toTempCertChainPem();
    File key = bundle.toTempPrivateKeyPem();
    builder
        .tls(Tls.ofIdentity(chain.toPath(), key.toPath()))
        .service(
            Probe.class,
            () -> CompletableFuture.completedFuture(RpcServer.currentCall().peer().getName()));
    credentials =
        TlsChannelCredentials.newBuilder().keyManager(chain, key).trustManager(chain).build();
    ServerCredentials mutual =
        TlsServerCredentials.newBuilder()
            .keyManager(chain, key)
            .trustManager(chain)
            .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
            .build();
    start(options -> options.credentials(mutual));

    assertThat(client.call("Probe/ask", "")).contains("CN=ada");
    assertThatThrownBy(GrpcServer.builder(server)::build)
        .hasMessageContaining("set the credentials");
  }

  @Test
  void connectionsAboveTheLimitAreEndedUntilOneCloses() {
    builder.maxConnections(1);
    start();
    HealthCheckRequest request = HealthCheckRequest.getDefaultInstance();
    HealthGrpc.newBlockingStub(client.channel).check(request);
    ManagedChannel second =
        Grpc.newChannelBuilderForAddress("localhost", grpc.port(), credentials).build();
    try {
      assertThatThrownBy(() -> HealthGrpc.newBlockingStub(second).check(request))
          .isInstanceOf(StatusRuntimeException.class);

      client.close();
      await()
          .ignoreExceptions()
          .until(() -> HealthGrpc.newBlockingStub(second).check(request) != null);
    } finally {
      second.shutdownNow();
    }
  }

  interface Colliding {
    void set(int plumless, int buckeroo);
  }

  @Test
  void problemsAreReportedAtTheStart() {
    start();

    try (RpcServer other = RpcServer.builder().service(Colliding.class, (a, b) -> {}).build()) {
      assertThatThrownBy(GrpcServer.builder(other)::build)
          .hasMessageContaining("plumless and buckeroo");
    }
    assertThatThrownBy(GrpcServer.builder(server).port(grpc.port())::build)
        .isInstanceOf(UncheckedIOException.class);
  }

  @Test
  void exportsMapsOneofsAndStreams(@TempDir Path folder) throws IOException {
    start();

    assertThat(grpc.writeProtoFiles(folder).get(0))
        .content()
        .contains("map<string, ", "oneof variant", "returns (stream ", "COLOR_UNSPECIFIED = 0");
  }

  @Test
  void compressedHealthCheckIsLimitedBeforeItIsParsed() {
    start();

    assertThatThrownBy(() ->
            HealthGrpc.newBlockingStub(client.channel)
                .withCompression("gzip")
                .check(HealthCheckRequest.newBuilder().setService("a".repeat(3_000)).build()))
        .hasMessageStartingWith("UNKNOWN");
  }

  @Test
  void groupsAreRejectedEvenIfUnknownFieldsAreIgnored() throws Exception {
    start(GrpcServerBuilder::ignoreUnknownFields);

    assertThat(
            add(
                UnknownFieldSet.newBuilder()
                    .addField(
                        9,
                        UnknownFieldSet.Field.newBuilder()
                            .addGroup(UnknownFieldSet.getDefaultInstance())
                            .build())))
        .contains("no groups");
  }

  record Patch(
      Optional<List<String>> tags,
      Optional<Map<String, Integer>> counts,
      @Nullable List<String> notes) {}

  @RpcName("demo.Patches")
  interface Patches {
    Patch echo(Patch patch);
  }

  @Test
  void absentCollectionDiffersFromAnEmptyOne() throws Exception {
    builder.service(Patches.class, patch -> patch);
    start();

    for (String patch :
        List.of("", "tags { }", "counts { }", "notes { }", "tags { value: \"a\" }")) {
      assertThat(client.call("Patches/echo", "patch {" + patch + "}"))
          .isEqualToIgnoringWhitespace(patch);
    }
  }

  @RpcName("demo.Uploads")
  interface Uploads {
    void store(CloseableIterator<String> parts);
  }

  /** Fails if the handler sees a complete upload without its last message. */
  @Test
  void uploadFailsForItsHandlerIfACompressedMessageIsTooLarge() throws Exception {
    AtomicBoolean isStored = new AtomicBoolean();
    builder
        .maxMessageBytes(10_000)
        .service(
            Uploads.class,
            parts -> {
              parts.forEachRemaining(part -> {});
              isStored.set(true);
            });
    start();
    client.options = client.options.withCompression("gzip");

    assertThat(client.call("Uploads/store", "value: 'a'", "value: '" + "a".repeat(20_000) + "'"))
        .contains("RESOURCE_EXHAUSTED", "maxMessageBytes");
    await().until(() -> usedBytes() == 0);
    assertThat(isStored).isFalse();
  }

  /** Merging them would take quadratic time. */
  @Test
  void singularMessageThatIsSentTwiceIsRejected() throws Exception {
    builder.service(Patches.class, patch -> patch);
    start();

    assertThat(callWithValues("Patches/echo", ByteString.EMPTY, ByteString.EMPTY))
        .contains("is sent twice");
    assertThat(callWithValues("Patches/echo", ByteString.copyFrom(new byte[1])))
        .contains("not a valid");
  }

  @RpcName("demo.Items")
  interface Items {
    int count(List<GrpcExampleTest.Item> items);
  }

  /**
   * Fails if all elements are parsed first, because 4 KB of compressed empty messages could then
   * fill the heap.
   */
  @Test
  void decodingStopsAtTheFirstIncompleteElement() throws Exception {
    builder.service(Items.class, List::size);
    start();

    assertThat(callWithValues("Items/count", ByteString.EMPTY, ByteString.copyFrom(new byte[1])))
        .contains("name is missing");
  }

  @RpcName("demo.Strings")
  interface Strings {
    String prefix(int length);
  }

  /** Fails if half of an emoji arrives as a question mark. */
  @Test
  void resultWithAnUnpairedSurrogateFailsTheCall() throws Exception {
    builder.service(Strings.class, length -> "a😀".substring(0, length));
    start();

    assertThat(client.start("Strings/prefix", "length: 3").results()).hasSize(1);
    assertThat(client.start("Strings/prefix", "length: 2").finish().isOk()).isFalse();
  }

  /**
   * Without the overhead, unread streams of small messages would fill the heap while the budget
   * counts a twentieth of it.
   */
  @Test
  void budgetCountsTheOverheadOfEachUnsentMessage() throws Exception {
    start();

    client.start("Types/count", "limit: 9000000000");

    await().until(() -> usedBytes() > 200_000);
  }

  /** Sends the first parameter once for each of the encoded values. */
  private String callWithValues(String method, ByteString... values) throws Exception {
    UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
    for (ByteString value : values) {
      fields.mergeLengthDelimitedField(
          client.method(method).getInputType().getFields().get(0).getNumber(), value);
    }
    return client.call(method, Timestamp.newBuilder().setUnknownFields(fields.build()).build());
  }
}
