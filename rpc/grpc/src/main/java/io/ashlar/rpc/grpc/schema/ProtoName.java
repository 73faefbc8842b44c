package io.ashlar.rpc.grpc.schema;

import io.ashlar.rpc.call.MethodSignature;

/**
 * The name of a method in Protobuf. The enclosing classes of a nested interface become part of the
 * package.
 */
record ProtoName(String protoPackage, String service, String method) {
  static ProtoName of(MethodSignature signature) {
    String name = signature.name().replace('$', '.').replace('-', '_');
    int slash = name.indexOf('/');
    int dot = name.lastIndexOf('.', slash);
    return new ProtoName(
        name.substring(0, Math.max(dot, 0)),
        name.substring(dot + 1, slash),
        name.substring(slash + 1));
  }
}
