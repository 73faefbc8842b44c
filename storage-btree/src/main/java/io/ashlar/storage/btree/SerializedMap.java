package io.ashlar.storage.btree;

import java.io.Externalizable;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectInput;
import java.io.ObjectInputStream;
import java.io.ObjectOutput;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;

/**
 * The serialized form of a map: the properties, the comparator, and the entries in order. A view is
 * serialized as a map with the entries that it shows. Like all serialized objects, it must only be
 * read from a trusted source.
 */
final class SerializedMap implements Externalizable {
  private static final long serialVersionUID = 1;

  private transient BPlusTreeMapBuilder options;

  private transient SortedMap<?, ?> map;

  /** Called by deserialization, and followed by {@link #readExternal}. */
  public SerializedMap() {
    this(BPlusTreeMap.builder(), new BPlusTreeMap<>());
  }

  SerializedMap(BPlusTreeMapBuilder options, SortedMap<?, ?> map) {
    this.options = options;
    this.map = map;
  }

  @Override
  public void writeExternal(ObjectOutput out) throws IOException {
    options.write(out);
    out.writeObject(map.comparator());

    for (Map.Entry<?, ?> entry : map.entrySet()) {
      out.writeBoolean(true);
      out.writeObject(entry.getKey());
      out.writeObject(entry.getValue());
    }
    out.writeBoolean(false);
  }

  @Override
  @SuppressWarnings("unchecked") // The comparator and the entries were written together.
  public void readExternal(ObjectInput in) throws IOException, ClassNotFoundException {
    options = BPlusTreeMapBuilder.read(in);
    Comparator<Object> comparator = (Comparator<Object>) in.readObject();
    BPlusTreeMap<Object, Object> read = new BPlusTreeMap<>(options, comparator);
    for (int entries = 1; in.readBoolean(); entries++) {
      read.put(in.readObject(), in.readObject());
      if (read.size() != entries) {
        throw misordered("two keys are equal");
      }
    }
    map = read;

    // In a cycle of references, a key can get its fields after it has been inserted.
    if (in instanceof ObjectInputStream stream) {
      stream.registerValidation(() -> requireSorted(read), 0);
    }
  }

  private static void requireSorted(BPlusTreeMap<?, ?> map) throws InvalidObjectException {
    try {
      map.verify();
    } catch (IllegalStateException e) {
      throw misordered(String.valueOf(e.getMessage()));
    }
  }

  private static InvalidObjectException misordered(String finding) {
    return new InvalidObjectException(
        "cannot restore the order of a BPlusTreeMap (%s). If its keys or its comparator refer back to the map, make that reference transient"
            .formatted(finding));
  }

  private Object readResolve() {
    return map;
  }
}
