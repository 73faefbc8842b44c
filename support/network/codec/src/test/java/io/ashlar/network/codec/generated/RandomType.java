package io.ashlar.network.codec.generated;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A generated type, which can print its Java source.
 *
 * @param name the Java name of a scalar or of a declared type, and empty for containers
 * @param members fields, variants or constants; or the element, or the key and the value
 * @param removed the names in its {@code @Removed}
 */
record RandomType(Kind kind, String name, List<Member> members, List<String> removed) {
  RandomType(Kind kind, String name, List<Member> members) {
    this(kind, name, members, List.of());
  }

  enum Kind {
    SCALAR,
    ENUM,
    RECORD,
    BEAN,
    SEALED,
    COLLECTION,
    LIST,
    SET,
    ARRAY,
    MAP,
    OPTIONAL
  }

  /**
   * A part of a type. A constant has no type.
   *
   * @param name the encoded name
   * @param isRenamed whether Java knows it under another name
   */
  record Member(String name, RandomType type, boolean hasDefault, boolean isRenamed) {
    Member(String name, RandomType type, boolean hasDefault) {
      this(name, type, hasDefault, false);
    }

    Member withType(RandomType other) {
      return new Member(name, other, hasDefault, isRenamed);
    }

    Member renamed() {
      return new Member(name, type, hasDefault, true);
    }

    String javaName() {
      return isRenamed ? name + "Renamed" : name;
    }

    String storedAs() {
      return isRenamed ? "@StoredAs(\"" + name + "\") " : "";
    }

    /** Returns the value that the field's annotation names, or null if it names none. */
    Object explicitDefault() {
      if (type == null || name.hashCode() % 2 == 0) {
        return null;
      }
      return switch (type.name) {
        case "int", "java.lang.Integer" -> -7;
        case "long", "java.lang.Long" -> 1L << 40;
        case "boolean" -> true;
        case "double" -> 0.1;
        case "java.lang.String" -> " seven";
        default -> type.kind == Kind.ENUM ? type.members.get(type.members.size() - 1).name : null;
      };
    }

    String annotation() {
      Object value = explicitDefault();
      if (value != null && type.kind == Kind.ENUM) {
        value = type.member((String) value).orElseThrow().javaName();
      }
      return !hasDefault ? "" : value == null ? "@Default " : "@Default(\"" + value + "\") ";
    }
  }

  static RandomType scalar(Class<?> type) {
    return new RandomType(Kind.SCALAR, type.getCanonicalName(), List.of());
  }

  static RandomType container(Kind kind, RandomType... parts) {
    return new RandomType(
        kind, "", Stream.of(parts).map(part -> new Member("", part, false)).toList());
  }

  RandomType part(int index) {
    return members.get(index).type;
  }

  Optional<Member> member(String wanted) {
    return members.stream().filter(member -> member.name.equals(wanted)).findAny();
  }

  boolean isPrimitive() {
    return kind == Kind.SCALAR && name.matches("[a-z]+");
  }

  /** Returns whether values have an {@code equals} that compares their content, and no table. */
  boolean canBeKey() {
    return !Set.of(Kind.BEAN, Kind.SET, Kind.ARRAY, Kind.MAP).contains(kind)
        && !name.equals("byte[]")
        && members.stream().allMatch(member -> member.type == null || member.type.canBeKey());
  }

  /** Returns whether Java and the codec accept this container with its immediate parts. */
  boolean isValid() {
    return switch (kind) {
      case COLLECTION, LIST -> !part(0).isPrimitive();
      case OPTIONAL -> !part(0).isPrimitive() && part(0).kind != Kind.OPTIONAL;
      case SET -> !part(0).isPrimitive() && part(0).canBeKey();
      case MAP -> !part(0).isPrimitive() && part(0).canBeKey() && !part(1).isPrimitive();
      case ARRAY -> !part(0).reference().contains("<") && !part(0).name.equals("byte");
      default -> !members.isEmpty() || kind == Kind.SCALAR || kind == Kind.RECORD;
    };
  }

  /** Returns the type as a field declares it. */
  String reference() {
    return switch (kind) {
      case COLLECTION -> "Collection<" + part(0).reference() + ">";
      case LIST -> "List<" + part(0).reference() + ">";
      case SET -> "Set<" + part(0).reference() + ">";
      case OPTIONAL -> "Optional<" + part(0).reference() + ">";
      case MAP -> "Map<" + part(0).reference() + ", " + part(1).reference() + ">";
      case ARRAY -> part(0).reference() + "[]";
      default -> name;
    };
  }

  /** Returns the declarations of this type and of all types in it. */
  String declarations(String supertype) {
    String own =
        switch (kind) {
          case ENUM -> "enum %s { %s }".formatted(name, join(", "));
          case RECORD -> "record %s(%s) %s {}".formatted(name, join(", "), supertype);
          case BEAN -> "final class %s %s { %s; }".formatted(name, supertype, join("; "));
          case SEALED -> "sealed interface %s {}".formatted(name);
          default -> "";
        };
    return members.stream()
        .filter(member -> member.type != null)
        .map(member -> kind == Kind.SEALED ? variant(member) : member.type.declarations(""))
        .collect(Collectors.joining("", own.isEmpty() ? "" : annotation() + own + "\n", ""));
  }

  private String annotation() {
    return removed.isEmpty() ? "" : "@Removed({\"" + String.join("\", \"", removed) + "\"}) ";
  }

  private String variant(Member member) {
    RandomType declared =
        new RandomType(
            member.type.kind, member.javaName(), member.type.members, member.type.removed);
    return member.storedAs() + declared.declarations("implements " + name);
  }

  private String join(String separator) {
    return members.stream()
        .map(member ->
            member.storedAs()
                + member.annotation()
                + (member.type == null ? "" : member.type.reference() + " ")
                + member.javaName())
        .collect(Collectors.joining(separator));
  }
}
