package io.ashlar.raft.engine;

import org.jspecify.annotations.Nullable;

/** The type of the commands in one release of the application. Thread-safe. */
public interface CommandSchema {
  /** The schema of a state machine whose commands are plain bytes. */
  CommandSchema NONE =
      new CommandSchema() {
        @Override
        public byte[] description() {
          return new byte[0];
        }

        @Override
        public @Nullable String partUnknownTo(byte[] reader, byte[] command) {
          return null;
        }
      };

  /** Returns the description that the other members get. The caller must not change it. */
  byte[] description();

  /**
   * Returns the part of a command that a member would lose, or null if there is none.
   *
   * @param reader that member's {@link #description}
   */
  @Nullable String partUnknownTo(byte[] reader, byte[] command);
}
