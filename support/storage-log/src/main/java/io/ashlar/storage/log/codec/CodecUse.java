package io.ashlar.storage.log.codec;

/** The use of two codecs for a name, with the results of its last checks. Thread-safe. */
public final class CodecUse {
  private static final long NEVER = -1;

  private final String name;
  final CodecNote note;

  /** The change of the store's notes after which these codecs were found fit to read. */
  volatile long readableAfter = NEVER;

  /** The change after which a write with these codecs was found to need no other note. */
  volatile long recordedAfter = NEVER;

  CodecUse(String name, CodecNote note) {
    this.name = name;
    this.note = note;
  }

  /** Returns the name of the tree or view. */
  public String name() {
    return name;
  }

  /**
   * Throws an {@link IllegalArgumentException} if these codecs would misread the other's entries.
   */
  public void requireCompatible(CodecUse writer) {
    note.requireCompatible(name, writer.note);
  }

  /** Returns whether these codecs would misread the other's entries. */
  public boolean contradicts(CodecUse writer) {
    return note.contradicts(writer.note);
  }
}
