package io.ashlar.kv.topology;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.util.List;

/**
 * A bucket as the cluster knows it.
 *
 * @param id a unique id that is never reused, even for a later bucket with the same name
 * @param replicas the replication factor, once the cluster has that many nodes
 * @param values each version of the value's type that was ever opened. A stored value begins with
 *     its position in this list
 */
public record BucketDefinition(
    int id,
    String name,
    Model model,
    BucketStorage storage,
    int replicas,
    StoredType key,
    List<StoredType> values) {
  /**
   * Returns whether any process has opened this bucket with a time to live, and no operator has
   * lifted the rule since.
   */
  public boolean hasTimeToLive() {
    for (int i = 0; i < values.size(); i++) {
      if (values.get(i).isTimeToLiveMark()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns this definition without the mark of a time to live. Each version keeps its position.
   */
  BucketDefinition withoutTimeToLive() {
    return withValues(
        values.stream()
            .map(type -> type.isTimeToLiveMark() ? type.placeholderIn(values) : type)
            .toList());
  }

  BucketDefinition withValues(List<StoredType> versions) {
    return new BucketDefinition(id, name, model, storage, replicas, key, versions);
  }

  public void write(ByteOutput out) {
    out.writeVarint(id);
    out.writeText(name);
    Fields.writeEnum(out, model);
    Fields.writeEnum(out, storage);
    out.writeVarint(replicas);
    key.write(out);
    Fields.writeList(out, values, value -> value.write(out));
  }

  public static BucketDefinition read(ByteInput in) {
    return new BucketDefinition(
        Fields.readInt(in),
        Fields.readText(in),
        Fields.readEnum(in, Model.values()),
        Fields.readEnum(in, BucketStorage.values()),
        Fields.readInt(in),
        StoredType.read(in),
        Fields.readList(in, () -> StoredType.read(in)));
  }
}
