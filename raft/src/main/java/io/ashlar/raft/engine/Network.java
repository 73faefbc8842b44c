package io.ashlar.raft.engine;

import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.PeerHandler;
import io.ashlar.network.peer.PeerId;
import io.ashlar.network.peer.PeerStatus;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.storage.MemberRecord;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.raft.wire.EngineMessage;
import io.ashlar.raft.wire.Handshake;
import io.ashlar.raft.wire.MessageFormat;
import io.ashlar.raft.wire.MessageKind;
import io.ashlar.raft.wire.MessageWriter;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.Response;
import io.ashlar.raft.wire.SnapshotPiece;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The channel of this member on the connections of its node. A connection belongs to one
 * incarnation of a peer, so a message to a lost incarnation never reaches its successor. Messages
 * to a member that is not connected are dropped: the core retransmits them if necessary.
 *
 * <p>Confined to the event loop, except where a method says otherwise.
 */
final class Network implements PeerHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Network.class);
  private static final String CHANNEL = "raft";

  final PeerSchemas schemas;

  private final RaftSettings settings;
  private final Peers peers;
  private final RaftCore core;
  private final RollbackDetector rollbacks;
  private final Inputs inputs;
  private final boolean mayBootstrap;
  private final int version;
  private final MessageWriter writer = new MessageWriter();

  /** The handshakes of peers whose connection is not complete yet. */
  private final Map<String, Handshake> admitted = new HashMap<>();

  private final SortedMap<String, Handshake> connected = new TreeMap<>();
  private final Map<Integer, String> names = new HashMap<>();
  private @Nullable Channel channel;
  private boolean isClosed;

  /** Whether a peer has shown that there is a group. This member then never bootstraps one. */
  private boolean hasSeenGroup;

  /** Receives the events of the network. */
  interface Inputs {
    void received(Message message);

    void received(String from, EngineMessage message);

    /** All messages that had arrived were delivered. */
    void receivedAll();

    /** A peer has connected, or has sent a new handshake. */
    void peersChanged();

    void lost(String name, int id);

    /** The connections were closed before this member. */
    void closed();
  }

  Network(
      RaftSettings settings,
      Peers peers,
      RaftCore core,
      RollbackDetector rollbacks,
      boolean mayBootstrap,
      Inputs inputs) {
    this.settings = settings;
    this.peers = peers;
    this.core = core;
    this.rollbacks = rollbacks;
    this.mayBootstrap = mayBootstrap;
    this.inputs = inputs;
    this.schemas = new PeerSchemas(settings.commands());
    this.version = settings.stateMachine().version();
  }

  void open() {
    if (!isClosed) {
      String name = settings.group().isEmpty() ? CHANNEL : CHANNEL + "/" + settings.group();
      channel = peers.register(name, Audience.MEMBERS, this);
    }
  }

  int id() {
    return rollbacks.id();
  }

  /** Returns the state of the channel with each peer. */
  List<PeerStatus> status() {
    return channel == null ? peers.status() : peers.status(channel);
  }

  /** Returns the last handshake of each connected peer. */
  SortedMap<String, Handshake> connected() {
    return connected;
  }

  /** Returns the name of an incarnation that is connected, otherwise null. */
  @Nullable String connectedName(int id) {
    return names.get(id);
  }

  /** Returns whether an incarnation is this one or connected. */
  boolean isLive(int id) {
    return id == id() || names.containsKey(id);
  }

  /** Returns the name of an incarnation, or its id if that is unknown. */
  String nameOf(int id) {
    Member member = core.membership().find(id);
    return id == id()
        ? settings.cluster().self()
        : names.getOrDefault(id, member == null ? "#" + id : member.name());
  }

  /** Sends a message with the next {@link #flush}. */
  void send(Message message) {
    String name = names.get(message.to());
    if (name != null && message.from() == id()) {
      writer.message(message);
      settings.observer().sent(message, writer.size());
      sendWritten(name);
    }
  }

  /** Sends a message with the next {@link #flush}. */
  void send(String name, EngineMessage message) {
    writer.message(message);
    sendWritten(name);
  }

  /** Responds to a request that a follower has forwarded. */
  void respond(String name, Request request, Reply reply) {
    boolean isCongested =
        reply.isLarge()
            && channel != null
            && peers.unsentBytes(name, channel) > RaftSettings.bufferBytes();
    send(
        name,
        new Response(
            request.number(),
            isCongested ? Reply.WITHHELD : reply.limitedTo(Request.MAX_BYTES, request.type())));
  }

  private void sendWritten(String name) {
    if (channel != null) {
      peers.send(name, channel, writer.parts());
    }
  }

  /** Sends a snapshot piece at low priority, so that it does not delay heartbeats. */
  void sendBulk(String name, SnapshotPiece piece) {
    if (channel != null) {
      peers.sendBulk(name, channel, writer.message(piece).parts());
    }
  }

  /** Encodes entries once for the log on disk and for the messages that follow. */
  EncodedEntries encode(List<Entry> entries) {
    return writer.encode(entries);
  }

  void flush() {
    peers.flush();
  }

  /**
   * Sends the current handshake to all peers. Only this message describes the commands, because
   * that may exceed the size limit of a channel's first handshake.
   */
  void announce() {
    byte[] commands = schemas.own.description();
    connected.keySet().forEach(name -> send(name, handshakeFor(name).withCommands(commands)));
  }

  /** Returns whether this member or a connected one has a state machine. */
  boolean knowsStateMachine() {
    return version > NoState.VERSION
        || connected.values().stream().anyMatch(peer -> peer.version() > NoState.VERSION);
  }

  /** Returns whether this member may take part in bootstrapping a group. */
  boolean isNew() {
    return mayBootstrap && !hasSeenGroup && core.lastIndex() == 0;
  }

  Handshake handshakeFor(String name) {
    Cluster cluster = settings.cluster();
    return new Handshake(
        rollbacks.ownProgress(),
        rollbacks.observedProgress(name),
        Addresses.format(Objects.requireNonNull(cluster.members().get(cluster.self()))),
        version,
        isNew() ? settings.founders() : List.of(),
        core.membershipIndex(),
        core.membership(),
        List.copyOf(new TreeSet<>(names.keySet())));
  }

  @Override
  public byte[] handshake(PeerId peer) {
    return handshakeFor(peer.name()).encode();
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
    String name = peer.name();
    if (isOfOtherGroup(handshake)) {
      admission.reject(
          "%s has the cluster id %016x, %s has %016x. One of them has the directory of another or an earlier group: empty it"
              .formatted(
                  name,
                  handshake.membership().clusterId(),
                  settings.cluster().self(),
                  core.membership().clusterId()));
    } else if (rollbacks.ownProgress().isBehind(handshake.observed())) {
      LOG.warn(
          "{} has an older copy of its directory than {} has seen. It continues as a new incarnation. Never copy a directory back: empty it",
          settings.label(),
          name);
      reincarnate();
    } else if (isSuperseded(handshake)) {
      rejoin();
    } else if (handshake.progress().isBehind(rollbacks.observedProgress(name))) {
      admission.reject(
          "the directory of " + name + " was rolled back; it returns as a new incarnation");
    } else {
      admitted.put(name, handshake);
      rollbacks.admit(name, handshake.progress(), admission::accept);
    }
  }

  /**
   * Returns whether a peer that is at least as up to date lists this member's name, but not its id.
   * Such an id should not join again, because the directory may be an old copy that no connected
   * member can detect. An absent member that has seen the later state could then return, and would
   * reject this member after it has become a voter.
   *
   * <p>A membership without the name proves nothing: the removal may not be committed, and the
   * group may need this member's vote to complete it. A leader adds a removed name again only after
   * that, and announces it before it binds an id to it. A member that misses this announcement
   * keeps its id, which is safe unless its directory is an old copy.
   */
  private boolean isSuperseded(Handshake peer) {
    return rollbacks.isIdFromEarlierStart()
        && !isOfOtherGroup(peer)
        && listsOwnName(peer)
        && peer.membership().find(id()) == null
        && peer.membershipIndex() >= core.membershipIndex()
        && peer.progress().term() >= core.term();
  }

  private boolean listsOwnName(Handshake peer) {
    String self = settings.cluster().self();
    return peer.membership().members().stream().anyMatch(member -> member.name().equals(self));
  }

  private boolean isOfOtherGroup(Handshake handshake) {
    long own = core.membership().clusterId();
    long other = handshake.membership().clusterId();
    return own != Membership.NO_CLUSTER_ID && other != Membership.NO_CLUSTER_ID && own != other;
  }

  private void rejoin() {
    LOG.info("{} joins its group as a new incarnation", settings.label());
    reincarnate();
  }

  /** Drops all connections of the old id, and connects again once the new one is durable. */
  private void reincarnate() {
    Objects.requireNonNull(channel).close();
    channel = null;
    int id = MemberRecord.newId(settings.random());
    settings.observer().reincarnated(id);
    rollbacks.reincarnate(id, this::open);
    List.copyOf(connected.keySet()).forEach(this::disconnect);
  }

  @Override
  public void onConnected(PeerId peer) {
    Handshake handshake = Objects.requireNonNull(admitted.remove(peer.name()));
    names.put(handshake.id(), peer.name());
    // On shared connections, this handshake can be older than the group. The peer's claim to be new
    // therefore counts only when it repeats it in the message that follows.
    update(peer.name(), settings.sharedPeers() == null ? handshake : handshake.withoutFounders());
    announce();
    inputs.receivedAll();
  }

  private void update(String name, Handshake handshake) {
    connected.put(name, handshake);
    hasSeenGroup |= !handshake.membership().members().isEmpty();
    inputs.peersChanged();
  }

  @Override
  public void onMessage(PeerId peer, ByteBuffer message) {
    Handshake sender = Objects.requireNonNull(connected.get(peer.name()));
    if (!message.hasRemaining()) {
      throw new CodecException("a message is empty");
    } else if (isOfOtherGroup(sender)) {
      throw new IllegalStateException(peer.name() + " has joined another group");
    }
    byte kind = message.get();
    if (kind >= MessageKind.FIRST_MESSAGE) {
      Message decoded = MessageFormat.decode(kind, message, sender.id(), id());
      inputs.received(decoded);
      if (decoded instanceof AppendResponse response) {
        rollbacks.recordAcknowledgement(peer.name(), response);
      }
    } else if (kind == MessageKind.HANDSHAKE) {
      Handshake handshake = (Handshake) MessageFormat.decodeOther(kind, message);
      if (!listsOwnName(sender) && isSuperseded(handshake)) {
        rejoin();
      } else {
        schemas.update(peer.name(), handshake.commands().array());
        schemas.retain(core.membership(), connected.keySet());
        update(peer.name(), handshake);
      }
    } else {
      inputs.received(peer.name(), MessageFormat.decodeOther(kind, message));
    }
  }

  @Override
  public void onReadComplete() {
    inputs.receivedAll();
  }

  @Override
  public void onDisconnected(PeerId peer) {
    rollbacks.save();
    disconnect(peer.name());
  }

  private void disconnect(String name) {
    Handshake handshake = connected.remove(name);
    if (handshake != null) {
      names.remove(handshake.id());
      announce();
      inputs.peersChanged();
      inputs.lost(name, handshake.id());
    }
  }

  @Override
  public void onClosed() {
    inputs.closed();
  }

  void close() {
    isClosed = true;
    if (channel != null) {
      channel.close();
    }
  }
}
