package io.ashlar.messaging.log;

import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Sender;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/** Admits only the newest session of one writer, like a producer epoch in Kafka. Thread-safe. */
final class WriterFence {
  /** Held during a send, so that a new session begins after every send of the older ones. */
  private final ReentrantLock lock = new ReentrantLock();

  private long newestEpoch;

  Sender.Session open(Sender.Session target) {
    lock.lock();
    try {
      long epoch = ++newestEpoch;
      return envelopes -> send(epoch, target, envelopes);
    } finally {
      lock.unlock();
    }
  }

  private void send(long epoch, Sender.Session target, List<Envelope> envelopes) {
    lock.lock();
    try {
      if (epoch != newestEpoch) {
        throw new MessagingException("cannot send: a newer session has fenced this one", null);
      }
      target.send(envelopes);
    } finally {
      lock.unlock();
    }
  }
}
