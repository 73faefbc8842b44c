package io.ashlar.raft;

import io.ashlar.network.Listener;
import io.ashlar.network.Transport;
import io.ashlar.raft.core.Entry;
import io.ashlar.raft.core.Message;
import io.ashlar.raft.storage.MemberRecord;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.raft.wire.EngineMessage;
import io.ashlar.raft.wire.FrameWriter;
import io.ashlar.raft.wire.Hello;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections between this member and the others, two for each pair: a member sends on the one
 * that it has opened.
 *
 * <p>Belongs to the event loop, except where a method says otherwise.
 */
final class Network implements PeerLink.Owner, AcceptedLink.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(Network.class);

  private final Members members;
  private final Member self;
  private final Transport transport;
  private final Enrolment enrolment;
  private final Inputs inputs;
  private final FrameWriter writer = new FrameWriter();

  /** The connections to the other members; that of member 1 is at 0. None to this member. */
  private final List<@Nullable PeerLink> links = new ArrayList<>();

  /** The connections from the other members, in the same order. */
  private final List<@Nullable AcceptedLink> accepted = new ArrayList<>();

  private @Nullable Listener listener;

  /** Why this member accepts no connection any more. */
  private @Nullable String end;

  /** The last refusal that was logged. */
  private @Nullable String lastRefusal;

  /** How many members this one can send to, including itself. Read by any thread. */
  private volatile int reached = 1;

  /** Receives the events of the network. */
  interface Inputs {
    /** A message has arrived. */
    void received(Message message);

    /** A message has arrived that is not one of the algorithm. */
    void received(Member from, EngineMessage message);

    /** All messages that had arrived were handed over. */
    void receivedAll();

    /** A connection to or from a member was lost. */
    void lost(Member peer);
  }

  Network(
      Members members,
      Member self,
      Transport transport,
      RandomGenerator random,
      Enrolment enrolment,
      Inputs inputs) {
    this.members = members;
    this.self = self;
    this.transport = transport;
    this.enrolment = enrolment;
    this.inputs = inputs;
    for (Member member : members) {
      boolean isSelf = member.id() == self.id();
      links.add(isSelf ? null : new PeerLink(this, self, member, transport, random, writer));
      accepted.add(null);
    }
  }

  /** Accepts connections. Called by the thread that builds the node, before {@link #connect}. */
  void listen(InetSocketAddress address) {
    listener =
        transport.listen(
            address, connection -> new AcceptedLink(this, self.id(), connection, writer));
  }

  /** Begins to connect to the other members. */
  void connect() {
    peers().forEach(PeerLink::connect);
  }

  /** Returns the connections to the other members. */
  List<PeerLink> peers() {
    List<PeerLink> peers = new ArrayList<>();
    for (PeerLink link : links) {
      if (link != null) {
        peers.add(link);
      }
    }
    return peers;
  }

  /** Finds out which connections still work. Called at regular intervals. */
  void check() {
    peers().forEach(PeerLink::check);
    flush();
  }

  /** Sends a message with the next {@link #flush}, or drops it if there is no connection. */
  void send(Message message) {
    PeerLink link = links.get(message.to() - 1);
    if (link != null) {
      link.send(message);
    }
  }

  /** Encodes entries once for the log on disk and for the messages that follow. */
  EncodedEntries encode(List<Entry> entries) {
    return writer.encode(entries);
  }

  /** Returns the connection to another member. */
  PeerLink link(int member) {
    return Objects.requireNonNull(links.get(member - 1), "this member");
  }

  void flush() {
    for (PeerLink link : links) {
      if (link != null) {
        link.flush();
      }
    }
  }

  /** Returns how many members this one can send to, including itself. Called by any thread. */
  int reached() {
    return reached;
  }

  private void countReached() {
    reached = 1 + (int) peers().stream().filter(PeerLink::isReady).count();
  }

  @Override
  public Hello hello(Member to) {
    MemberRecord record = enrolment.record();
    return new Hello(
        record.cluster(),
        self.name(),
        to.name(),
        members.names(),
        record.identity(),
        record.enrolled());
  }

  @Override
  public void welcomed(Member by) {
    countReached();
    enrolment.welcomed(by);
  }

  @Override
  public void lost(Member peer) {
    countReached();
    inputs.lost(peer);
  }

  @Override
  public void introduced(Hello hello, AcceptedLink link) {
    Member member = members.find(hello.from());
    String refusal = refusal(hello, member);
    if (refusal != null || member == null) {
      refuse(hello.from(), link, String.valueOf(refusal));
      return;
    }
    AcceptedLink old = accepted.set(member.id() - 1, link);
    if (old != null) {
      old.reset();
      if (old.peer() != null) {
        inputs.lost(member); // with the answers that were on their way
      }
    }
    enrolment.admit(member, hello, link);
    PeerLink back = links.get(member.id() - 1);
    if (back != null) {
      back.connect(); // without the rest of the pause: the member is there
    }
  }

  private void refuse(String from, AcceptedLink link, String refusal) {
    String line = from + " at " + link.connection().remoteAddress().getAddress() + ": " + refusal;
    if (!line.equals(lastRefusal)) {
      lastRefusal = line; // the other side tries again every second
      LOG.warn("{} refuses {}", self.name(), line);
    }
    link.refuse(refusal);
  }

  /** Returns why a connection is refused, or null. */
  private @Nullable String refusal(Hello hello, @Nullable Member member) {
    String cluster = enrolment.record().cluster();
    if (end != null) {
      return self.name() + " " + end;
    } else if (!hello.cluster().equals(cluster)) {
      return "this is the cluster " + cluster + ", not " + hello.cluster();
    } else if (!hello.to().equals(self.name())) {
      return "this is " + self.name() + ", not " + hello.to();
    } else if (!hello.members().equals(members.names())) {
      return "the members here are " + members.names() + ", not " + hello.members();
    } else if (member == null || member.id() == self.id()) {
      return "no other member is called " + hello.from();
    }
    return null;
  }

  @Override
  public void received(Message message) {
    inputs.received(message);
  }

  @Override
  public void received(Member from, EngineMessage message) {
    inputs.received(from, message);
  }

  @Override
  public void receivedAll() {
    inputs.receivedAll();
  }

  @Override
  public void ended(AcceptedLink link) {
    int place = accepted.indexOf(link);
    if (place >= 0) {
      accepted.set(place, null);
      if (link.peer() != null) {
        inputs.lost(members.get(place + 1));
      }
    }
  }

  /** Closes all connections. */
  void close(String reason) {
    end = reason;
    if (listener != null) {
      listener.close();
    }
    peers().forEach(PeerLink::close);
    for (AcceptedLink link : accepted) {
      if (link != null) {
        link.connection().close();
      }
    }
  }
}
