package io.ashlar.rpc.grpc;

import com.google.protobuf.Descriptors;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Decoder;
import io.ashlar.rpc.call.HiddenFields;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.call.MethodSignature;
import io.ashlar.rpc.grpc.schema.ProtoSchema;
import io.ashlar.rpc.server.ServedCall;
import io.ashlar.rpc.server.ServedMethod;
import io.ashlar.rpc.server.ServerEngine;
import io.grpc.BindableService;
import io.grpc.Drainable;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** The services of a gRPC port: the methods of the RPC server, health checks and reflection. */
final class GrpcServices {
  /** Messages stay encoded in gRPC's threads, and are decoded in the thread of their handler. */
  private static final MethodDescriptor.Marshaller<ByteInput> MARSHALLER =
      new BytesMarshaller(Integer.MAX_VALUE);

  /**
   * Limits health and reflection requests to 2 KiB after decompression, because they need no
   * authentication and gRPC parses them on its event loop.
   */
  private static final BytesMarshaller STANDARD_REQUEST_MARSHALLER = new BytesMarshaller(2 << 10);

  /** Without {@code drainTo}, gRPC would copy each message through a new buffer of 8 KiB. */
  private static final class MessageStream extends ByteArrayInputStream implements Drainable {
    MessageStream(ByteInput bytes) {
      super(bytes.array(), bytes.position(), bytes.remaining());
    }

    @Override
    public int drainTo(OutputStream out) throws IOException {
      int length = available();
      out.write(buf, pos, length);
      pos = count;
      return length;
    }
  }

  private record BytesMarshaller(int maxBytes) implements MethodDescriptor.Marshaller<ByteInput> {
    @Override
    public InputStream stream(ByteInput bytes) {
      return new MessageStream(bytes);
    }

    @Override
    public ByteInput parse(InputStream stream) {
      try {
        byte[] bytes = stream.readNBytes(maxBytes);
        return stream.read() < 0 ? new ByteInput(bytes, 0, bytes.length) : GrpcCall.UNREADABLE;
      } catch (IOException | StatusRuntimeException e) {
        // Do not throw, because gRPC would then still report a normal end of the stream to the
        // handler.
        return GrpcCall.UNREADABLE;
      }
    }
  }

  private final ServerEngine engine;
  private final CompactCodec codec;
  private final ProtoSchema schema;
  private final HealthStatusManager health = new HealthStatusManager();
  private final List<ServerServiceDefinition> definitions = new ArrayList<>();

  @SuppressWarnings(
      "deprecation") // Many tools know only the older version of the reflection service.
  GrpcServices(ServerEngine engine, boolean reflection, boolean ignoresUnknownFields) {
    this.engine = engine;
    // The first codec has the type converters.
    codec = (CompactCodec) engine.settings().codecs().get(0);
    Collection<ServedMethod> methods = engine.settings().methods().values();
    schema =
        new ProtoSchema(
            methods.stream().map(ServedMethod::signature).toList(), codec, ignoresUnknownFields);
    methods.stream()
        .collect(
            Collectors.groupingBy(method -> schema.descriptorOf(method.signature()).getService()))
        .forEach(this::add);
    addStandard(health.getHealthService());
    if (reflection) {
      addStandard(ProtoReflectionServiceV1.newInstance());
      addStandard(io.grpc.protobuf.services.ProtoReflectionService.newInstance());
    }
    updateHealth();
  }

  private void add(Descriptors.ServiceDescriptor service, List<ServedMethod> methods) {
    List<ServerMethodDefinition<ByteInput, ByteInput>> calls =
        methods.stream().map(this::define).toList();
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(service.getFullName())
            .setSchemaDescriptor((ProtoFileDescriptorSupplier) service::getFile);
    calls.forEach(call -> descriptor.addMethod(call.getMethodDescriptor()));
    ServerServiceDefinition.Builder definition =
        ServerServiceDefinition.builder(descriptor.build());
    calls.forEach(definition::addMethod);
    definitions.add(definition.build());
  }

  private ServerMethodDefinition<ByteInput, ByteInput> define(ServedMethod method) {
    MethodSignature signature = method.signature();
    HiddenFields.requireNone(signature, codec); // The RPC server may offer it in another codec.
    Descriptors.MethodDescriptor proto = schema.descriptorOf(signature);
    ServedCall.Target target =
        new ServedCall.Target(
            method,
            MethodFormats.of(signature, codec).withResult(schema.results(signature)),
            schema.arguments(signature));
    Decoder<Object> itemDecoder =
        signature.parameterStream() == null ? in -> null : schema.streamItems(signature);
    // On a server, the type decides only whether each message is flushed on its own.
    MethodType type =
        proto.isServerStreaming() ? MethodType.BIDI_STREAMING : MethodType.CLIENT_STREAMING;
    return ServerMethodDefinition.create(
        MethodDescriptor.newBuilder(MARSHALLER, MARSHALLER)
            .setType(type)
            .setFullMethodName(proto.getService().getFullName() + "/" + proto.getName())
            .build(),
        (call, headers) -> GrpcConnection.of(call).start(call, headers, target, itemDecoder));
  }

  /** Adds one of gRPC's standard services, health or reflection, with limits on its memory. */
  private void addStandard(BindableService service) {
    definitions.add(
        ServerInterceptors.intercept(
            ServerInterceptors.useMarshalledMessages(
                service.bindService(), STANDARD_REQUEST_MARSHALLER, MARSHALLER),
            new StandardCallLimit()));
  }

  List<ServerServiceDefinition> definitions() {
    return definitions;
  }

  ProtoSchema schema() {
    return schema;
  }

  void updateHealth() {
    ServingStatus status = engine.isHealthy() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
    definitions.forEach(
        service -> health.setStatus(service.getServiceDescriptor().getName(), status));
  }
}
