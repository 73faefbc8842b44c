package io.ashlar.raft.engine;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.PeerHandler;
import io.ashlar.network.peer.PeerId;
import io.ashlar.network.peer.PeerStatus;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.core.Entry;
import io.ashlar.raft.core.Message;
import io.ashlar.raft.storage.MemberRecord;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.raft.wire.EngineMessage;
import io.ashlar.raft.wire.Handshake;
import io.ashlar.raft.wire.MessageFormat;
import io.ashlar.raft.wire.MessageKind;
import io.ashlar.raft.wire.MessageWriter;
import io.ashlar.raft.wire.SnapshotPiece;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The channel of this member on the connections of its node. Messages to a member that is not
 * connected are dropped: the algorithm retransmits what matters.
 *
 * <p>Confined to the event loop, except where a method says otherwise.
 */
final class Network implements PeerHandler {
  private static final String CHANNEL = "raft";

  private final Members members;
  private final Member self;
  private final Peers peers;
  private final Enrolment enrolment;
  private final Inputs inputs;
  private final EngineObserver observer;
  private final MessageWriter writer = new MessageWriter();
  private final BitSet connected = new BitSet();
  private @Nullable Channel channel;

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

    /** The connection with a member was lost. */
    void lost(Member peer);

    /** The connections were closed before this member. */
    void closed();
  }

  Network(
      Members members,
      Member self,
      Peers peers,
      Enrolment enrolment,
      Inputs inputs,
      EngineObserver observer) {
    this.members = members;
    this.self = self;
    this.peers = peers;
    this.enrolment = enrolment;
    this.inputs = inputs;
    this.observer = observer;
  }

  void open() {
    channel = peers.register(CHANNEL, Audience.MEMBERS, this);
  }

  /** Returns the state of the channel with each other member. */
  List<PeerStatus> status() {
    List<PeerStatus> all = channel == null ? peers.status() : peers.status(channel);
    return all.stream().filter(peer -> members.find(peer.name()) != null).toList();
  }

  boolean isConnected(int member) {
    return connected.get(member);
  }

  /** Sends a message with the next {@link #flush}. */
  void send(Message message) {
    writer.message(message);
    observer.sent(message, writer.size());
    sendWritten(message.to());
  }

  /** Sends a message with the next {@link #flush}. */
  void send(int member, EngineMessage message) {
    writer.message(message);
    sendWritten(member);
  }

  private void sendWritten(int member) {
    if (channel != null) {
      peers.send(members.get(member).name(), channel, writer.parts());
    }
  }

  /** Sends a piece of a snapshot, which heartbeats overtake. */
  void sendBulk(int member, SnapshotPiece piece) {
    if (channel != null) {
      peers.sendBulk(members.get(member).name(), channel, writer.message(piece).parts());
    }
  }

  /** Encodes entries once for the log on disk and for the messages that follow. */
  EncodedEntries encode(List<Entry> entries) {
    return writer.encode(entries);
  }

  void flush() {
    peers.flush();
  }

  /** Returns how many members this one can send to, including itself. Called by any thread. */
  int reached() {
    return reached;
  }

  @Override
  public byte[] handshake(PeerId peer) {
    MemberRecord record = enrolment.record();
    return new Handshake(members.names(), record.identity(), record.enrolled()).encode();
  }

  @Override
  public void admit(PeerId peer, byte[] bytes, Admission admission) {
    Handshake handshake;
    try {
      handshake = Handshake.decode(bytes);
    } catch (CodecException e) {
      admission.reject(String.valueOf(e.getMessage())); // Other channels keep the connection.
      return;
    }
    Member member = members.find(peer.name());
    if (member == null || !handshake.members().equals(members.names())) {
      admission.reject(
          "%s has the members %s, %s has %s"
              .formatted(self, members.names(), peer.name(), handshake.members()));
    } else {
      enrolment.admit(member, handshake, admission);
    }
  }

  private Member member(PeerId peer) {
    return Objects.requireNonNull(members.find(peer.name()), "an admitted member");
  }

  @Override
  public void onConnected(PeerId peer) {
    Member member = member(peer);
    connected.set(member.id());
    reached = 1 + connected.cardinality();
    enrolment.welcomed(member);
  }

  @Override
  public void onMessage(PeerId peer, ByteBuffer message) {
    if (!message.hasRemaining()) {
      throw new CodecException("a message is empty");
    }
    byte kind = message.get();
    if (kind < MessageKind.FIRST_MESSAGE) {
      inputs.received(member(peer), EngineMessage.decode(kind, message));
    } else {
      inputs.received(MessageFormat.decode(kind, message, member(peer).id(), self.id()));
    }
  }

  @Override
  public void onReadComplete() {
    inputs.receivedAll();
  }

  @Override
  public void onDisconnected(PeerId peer) {
    Member member = member(peer);
    connected.clear(member.id());
    reached = 1 + connected.cardinality();
    inputs.lost(member);
  }

  @Override
  public void onClosed() {
    inputs.closed();
  }

  void close() {
    reached = 1;
    if (channel != null) {
      channel.close();
    }
  }
}
