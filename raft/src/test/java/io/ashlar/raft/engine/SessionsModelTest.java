package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.SessionCommand;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;

/** Compares the sessions with a model, up to the limits that no simulated group reaches. */
@Tag("long")
@Tag("generated")
class SessionsModelTest {
  private static final int CLIENTS = 6;
  private static final byte[] LARGE = new byte[1 << 17];

  private final Map<Long, Client> known = new HashMap<>();
  private final List<Client> clients = new ArrayList<>();
  private final Set<String> reached = new TreeSet<>();
  private Sessions sessions = new Sessions();
  private long index;
  private long nowMillis;

  private static final class Client {
    long id;
    long usedAtIndex;
    long usedAtMillis;
    long last;
    long firstOpen = 1;
    final Map<Long, Reply> results = new HashMap<>();
  }

  @Seeds(4)
  void everyReplyAgreesWithTheModel(SeededRandom random) throws IOException {
    while (clients.size() < CLIENTS) {
      clients.add(open());
    }

    for (int step = 0; step < 4_000; step++) {
      Client client = clients.get(random.nextInt(CLIENTS));
      if (!known.containsKey(client.id)) {
        send(client, client.last + random.nextInt(2), false, LARGE);
        clients.set(clients.indexOf(client), open());
      } else if (step % 1_000 == 500) {
        fillWindow(client);
      } else if (step == 3_000) {
        crowd(random);
      } else {
        act(client, random);
      }
    }

    assertThat(reached).containsExactly("EXPIRED", "OK", "REJECTED", "RETRY");
  }

  private enum Step {
    @Weight(2)
    RELOAD,
    @Weight(6)
    ELAPSE,
    @Weight(6)
    OVERTAKE,
    @Weight(4)
    GIVE_UP,
    @Weight(22)
    RESEND,
    @Weight(60)
    SEND
  }

  private void act(Client client, SeededRandom random) throws IOException {
    Step action = Choices.sample(random, Step.class);
    if (action == Step.RELOAD) {
      reload();
    } else if (action == Step.ELAPSE) {
      elapse(random.nextInt(8) == 0 ? 20_000 : 250);
    } else if (action == Step.OVERTAKE) {
      send(client, client.last + 2, false, LARGE); // overtakes another command
    } else if (action == Step.GIVE_UP) {
      client.firstOpen = client.last + 1 + random.nextInt(3); // gives up commands that were lost
      send(client, client.firstOpen, false, LARGE);
    } else if (action == Step.RESEND && client.firstOpen <= client.last) {
      send(client, random.nextLong(client.firstOpen, client.last + 1), false, LARGE);
    } else {
      client.firstOpen = Math.max(client.firstOpen, client.last + 1 - random.nextInt(4));
      send(client, client.last + 1, random.nextInt(10) == 0, LARGE);
    }
  }

  private void fillWindow(Client client) throws IOException {
    client.firstOpen = client.last + 1;
    for (int left = SessionCommand.WINDOW; left > 0; left--) {
      send(client, client.last + 1, false, new byte[1]);
    }
    reload();
    send(client, client.firstOpen, false, LARGE);
  }

  /** Opens so many sessions that some of the others are evicted. */
  private void crowd(SeededRandom random) throws IOException {
    while (known.size() < Sessions.MAX_SESSIONS) {
      open();
    }
    for (int i = 0; i < CLIENTS / 2; i++) {
      act(clients.get(i), random);
    }
    reload();
    for (int i = 0; i < CLIENTS / 2; i++) {
      open();
    }
  }

  private Client open() {
    Client client = new Client();
    client.id = sessions.apply(++index, SessionCommand.OPEN, command -> Sessions.LOST).index();
    use(client);
    known.put(client.id, client);
    if (known.size() > Sessions.MAX_SESSIONS) {
      Comparator<Client> byUse = Comparator.comparingLong(other -> other.usedAtIndex);
      known.remove(known.values().stream().min(byUse).orElseThrow().id);
    }
    return client;
  }

  private void use(Client client) {
    client.usedAtIndex = index;
    client.usedAtMillis = nowMillis;
  }

  private void elapse(long millis) {
    nowMillis += millis;
    sessions.elapse(millis);
    known.values().removeIf(client -> nowMillis - client.usedAtMillis > 60_000);
  }

  private void reload() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    sessions.write(new DataOutputStream(bytes));
    sessions = Sessions.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
  }

  private void send(Client client, long sequence, boolean isVoid, byte[] result) {
    index++;
    boolean isNext = sequence == Math.max(client.last + 1, client.firstOpen);
    boolean isExecuted = known.containsKey(client.id) && isNext && !isVoid;
    int[] executions = {0};

    Reply reply =
        sessions.apply(
            index,
            new SessionCommand(client.id, sequence, client.firstOpen, isVoid, new byte[1]),
            command -> {
              executions[0]++;
              return Reply.ok(index, result);
            });

    Reply expected = Reply.of(Reply.Status.EXPIRED, "");
    if (known.containsKey(client.id)) {
      use(client);
      if (isNext) {
        client.last = sequence;
        client.results.put(
            sequence, isVoid ? Reply.of(Reply.Status.REJECTED, "") : Reply.ok(index, result));
      }
      expected = client.results.getOrDefault(sequence, Reply.of(Reply.Status.RETRY, ""));
    }
    reached.add(reply.status().name());
    assertThat(List.of(executions[0], reply.status(), reply.index()))
        .isEqualTo(List.of(isExecuted ? 1 : 0, expected.status(), expected.index()));
    if (expected.status() == Reply.Status.OK) {
      assertThat(reply.bytes().length).isEqualTo(expected.bytes().length);
    }
  }
}
