package io.ashlar.examples.course.homework.quorum;

import java.util.List;

/**
 * A message between two nodes. A coordinator chooses the id of a request, and the reply repeats it.
 */
public sealed interface Message {
  /** Asks a replica to add versions to those that it has. Read repair uses this message too. */
  record Write(long id, String key, List<Version> versions) implements Message {
    public Write {
      versions = List.copyOf(versions);
    }
  }

  /** Acknowledges that the replica has stored the versions, or already had newer ones. */
  record WriteReply(long id) implements Message {}

  /** Asks a replica for its versions of a key. */
  record Read(long id, String key) implements Message {}

  /** Carries the replica's versions, which are none if it lacks the key. */
  record ReadReply(long id, List<Version> versions) implements Message {
    public ReadReply {
      versions = List.copyOf(versions);
    }
  }
}
