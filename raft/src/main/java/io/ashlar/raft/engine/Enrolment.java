package io.ashlar.raft.engine;

import io.ashlar.network.peer.PeerHandler;
import io.ashlar.raft.storage.MemberRecord;
import io.ashlar.raft.wire.Handshake;
import java.util.BitSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects a member that has lost its disk.
 *
 * <p>A member must never forget its vote, nor an entry that it has confirmed: the others count on
 * both. A member that comes back with an empty disk has forgotten them. If it took part again, it
 * could vote for a second leader in the same term, or elect a leader without a committed entry.
 *
 * <p>An empty disk alone does not show whether it was lost or is new. So each disk gets a random
 * identity, and the other members store it before they accept any message from it. A new member
 * takes part only when more than half of the others have stored its identity. Two disks of one
 * member would both need that, and then at least one member would have stored both, which it never
 * does.
 *
 * <p>The price is paid once: in a new cluster of three, all three members must meet before the
 * first election. From then on, any two are enough.
 *
 * <p>Confined to the event loop.
 */
final class Enrolment {
  private static final Logger LOG = LoggerFactory.getLogger(Enrolment.class);

  private final Members members;
  private final DiskWriter disk;
  private final Runnable onEnrolled;
  private final BitSet welcomedBy = new BitSet();

  /** The members whose rejection was logged. */
  private final BitSet rejected = new BitSet();

  private MemberRecord record;

  /**
   * Creates the enrolment of this member.
   *
   * @param record what the disk contains
   * @param onEnrolled is called once, when this member can take part
   */
  Enrolment(Members members, MemberRecord record, DiskWriter disk, Runnable onEnrolled) {
    this.members = members;
    this.record = record;
    this.disk = disk;
    this.onEnrolled = onEnrolled;
  }

  void begin() {
    if (record.enrolled()) {
      onEnrolled.run();
    } else {
      enrolIfKnown();
    }
  }

  MemberRecord record() {
    return record;
  }

  /** Another member has stored the identity of this one. */
  void welcomed(Member by) {
    welcomedBy.set(by.id());
    if (!record.enrolled()) {
      enrolIfKnown();
    }
  }

  private void enrolIfKnown() {
    if (welcomedBy.cardinality() >= needed()) {
      record = record.withEnrolled();
      MemberRecord enrolled = record;
      disk.add(storage -> storage.write(enrolled), onEnrolled);
    }
  }

  /** Returns how many others must have stored the identity of a new member. */
  int needed() {
    int others = members.size() - 1;
    return others == 0 ? 0 : others / 2 + 1;
  }

  /** Accepts another member once its identity is durable here, or rejects it. */
  void admit(Member member, Handshake handshake, PeerHandler.Admission admission) {
    Long known = record.identities().get(member.name());
    if (known != null && known == handshake.identity()) {
      // Also if it was written just now and is not durable yet.
      disk.afterEarlier(admission::accept);
    } else if (known == null || handshake.enrolled()) {
      record = record.withIdentity(member.name(), handshake.identity());
      MemberRecord next = record;
      disk.add(storage -> storage.write(next), admission::accept);
    } else {
      String rejection =
          "the disk of "
              + member.name()
              + " was replaced by an empty one. A member without its votes could vote twice."
              + " Restore its directory";
      if (!rejected.get(member.id())) {
        rejected.set(member.id()); // it tries again every second
        LOG.error("{} rejects {}: {}", record.name(), member, rejection);
      }
      admission.reject(rejection);
    }
  }
}
