package io.ashlar.network.codec;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.SerializedString;

/**
 * What {@link JsonReader} needs to know about the members of records, prepared once for each record
 * type that a format meets. Thread-safe.
 */
final class JsonMembers {
  /**
   * Names a value in messages, for example {@code Order.price}. Only an error needs the string.
   *
   * @param owner the record or the parameters that have the value as a member, if any
   */
  record Place(TypeModel.@Nullable Struct owner, String name) {
    @Override
    public String toString() {
      if (owner == null) {
        return name;
      }
      return (owner instanceof ParametersShape ? "parameter " : owner.type().getSimpleName() + ".")
          + name;
    }
  }

  /**
   * A field or a parameter.
   *
   * @param quotedName the name in the form that the parser compares with the text
   */
  record Member(SerializedString quotedName, Shape shape, Place place) {}

  private final Map<TypeModel.Struct, Member[]> byStruct = new ConcurrentHashMap<>();

  /** Returns the members in the order of their declaration. The array must not be changed. */
  Member[] of(TypeModel.Struct struct) {
    Member[] known = byStruct.get(struct);
    return known != null ? known : byStruct.computeIfAbsent(struct, JsonMembers::prepare);
  }

  private static Member[] prepare(TypeModel.Struct struct) {
    return struct.members().stream()
        .map(member -> {
          SerializedString name = new SerializedString(member.name());
          name.asQuotedChars(); // Caches them before other threads see the name.
          return new Member(name, (Shape) member.model(), new Place(struct, member.name()));
        })
        .toArray(Member[]::new);
  }
}
