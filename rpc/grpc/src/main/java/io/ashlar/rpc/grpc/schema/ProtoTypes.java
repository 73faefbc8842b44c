package io.ashlar.rpc.grpc.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.network.codec.TypeModel;
import java.util.zip.CRC32;

/** The rules that the descriptors and the conversion of values share. */
final class ProtoTypes {
  /** The only field of a wrapper message, and the second field of a map entry. */
  static final String VALUE = "value";

  static final String KEY = "key";

  /** The field for the streamed parameter of a method that also has other parameters. */
  static final String STREAM_ITEM = "stream_item";

  /**
   * The smallest field number used. It lies above the range 19,000 to 19,999, which Protobuf
   * reserves.
   */
  private static final int MIN_NUMBER = 20_000;

  /** Field numbers stay below this limit, so that a tag takes at most four bytes. */
  private static final int NUMBER_LIMIT = 1 << 25;

  private ProtoTypes() {}

  /** Returns the number of a field, a constant or a variant, which depends on its name alone. */
  static int numberOf(String name) {
    CRC32 hash = new CRC32();
    hash.update(name.getBytes(UTF_8));
    return MIN_NUMBER + (int) (hash.getValue() % (NUMBER_LIMIT - MIN_NUMBER));
  }

  static TypeModel unwrap(TypeModel model) {
    return model instanceof TypeModel.Adapter adapter ? unwrap(adapter.substitute()) : model;
  }

  static boolean isRepeated(TypeModel model) {
    return unwrap(model) instanceof TypeModel.Sequence
        || unwrap(model) instanceof TypeModel.Mapping;
  }

  /**
   * Returns whether a type needs a wrapper message when it is an element of a list or map.
   * Collections and optionals do, because an element can be neither repeated nor absent.
   */
  static boolean isWrappedAsElement(TypeModel model) {
    return isRepeated(model) || isOptional(model);
  }

  /** Returns whether a type is an {@code Optional}, which decodes null as a non-null value. */
  static boolean isOptional(TypeModel model) {
    return model instanceof TypeModel.Adapter adapter && adapter.fromSubstitute(null) != null;
  }
}
