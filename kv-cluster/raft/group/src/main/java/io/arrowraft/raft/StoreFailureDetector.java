package io.arrowraft.raft;

import io.arrowraft.keys.Bytes;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.transport.PeerTransport;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Failure detector for the stores of hibernating groups. One small store-level heartbeat per store
 * and interval replaces the Raft heartbeats of all these groups. A store that stops sending
 * heartbeats or restarts becomes suspected, which wakes the affected groups.
 *
 * <p>The timeout is counted in heartbeats sent by this store, not in elapsed time, just as groups
 * count ticks. A pause of the local process therefore does not make other stores suspected.
 * Otherwise every pause would wake all groups simultaneously and cause another pause.
 *
 * <p>A store-level heartbeat (called a beat in this class) is sent as a Raft heartbeat of group 0,
 * with the sender's incarnation number as its term. {@link #watch}, {@link #unwatch} and {@link
 * #receive} may be called from any thread. Everything else is confined to the loop.
 */
public final class StoreFailureDetector {
  /** The group ID reserved for store-level heartbeats. */
  public static final long GROUP_ID = 0;

  private final long storeId;
  private final long incarnation;
  private final Duration interval;
  private final int beatsMissedMax;
  private final EventLoop loop;
  private final PeerTransport transport;
  private final LongConsumer suspect;
  private final TreeMap<Long, Watched> watched = new TreeMap<>();
  private final TreeMap<Long, Long> incarnations = new TreeMap<>();
  private Timer timer;
  private long sequence;
  private boolean closed;

  private static final class Watched {
    private int groups;

    /**
     * The number of heartbeats sent to the watched store since a heartbeat was last received from
     * it.
     */
    private int missed;
  }

  /**
   * The identity of the sending store and the timing of its store-level heartbeats.
   *
   * @param incarnation a value that changes each time the store starts
   * @param timeout how long a store may be silent before it is suspected
   */
  public record Beat(long storeId, long incarnation, Duration interval, Duration timeout) {
    /**
     * Returns settings that send a heartbeat at the Raft groups' heartbeat interval and suspect a
     * store after the groups' election timeout.
     */
    public static Beat of(long storeId, long incarnation, RaftGroupConfig config) {
      return new Beat(
          storeId,
          incarnation,
          config.tickInterval().multipliedBy(config.raft().heartbeatTicks()),
          config.tickInterval().multipliedBy(config.raft().electionTicks()));
    }
  }

  /**
   * Creates the failure detector of one store.
   *
   * @param loop the loop that sends heartbeats. It should be as busy as the groups' loops, because
   *     other stores take a heartbeat as proof that the groups are responsive
   * @param suspect called on the loop with each suspected store
   */
  public StoreFailureDetector(
      Beat beat, EventLoop loop, PeerTransport transport, LongConsumer suspect) {
    this.storeId = beat.storeId();
    this.incarnation = beat.incarnation();
    this.interval = beat.interval();
    this.beatsMissedMax = (int) beat.timeout().dividedBy(beat.interval());
    this.loop = loop;
    this.transport = transport;
    this.suspect = suspect;
  }

  public void start() {
    loop.execute(this::schedule);
  }

  public void close() {
    loop.execute(
        () -> {
          closed = true;
          if (timer != null) {
            timer.cancel();
          }
        });
  }

  private void schedule() {
    if (!closed) {
      timer = loop.schedule(interval, this::beat);
    }
  }

  /** Starts watching the stores of a group that has begun to hibernate. */
  public void watch(List<Long> stores) {
    loop.execute(
        () -> {
          for (long store : stores) {
            Watched each = watched.get(store);
            if (each == null) {
              each = new Watched();
              watched.put(store, each);
            }
            each.groups++;
          }
        });
  }

  /** Stops watching the stores on behalf of a group that has woken. */
  public void unwatch(List<Long> stores) {
    loop.execute(
        () -> {
          for (long store : stores) {
            Watched each = watched.get(store);
            if (each != null && --each.groups == 0) {
              watched.remove(store);
            }
          }
        });
  }

  /** Handles a store-level heartbeat from another store. */
  public void receive(RaftEnvelope envelope) {
    loop.execute(() -> onBeat(envelope.fromStore(), envelope.message().term()));
  }

  private void onBeat(long store, long start) {
    Long before = incarnations.put(store, start);
    Watched each = watched.get(store);
    if (each != null) {
      each.missed = 0;
      if (before != null && before != start) {
        // The store has restarted, so its replicas have lost track of which groups are hibernating.
        suspect.accept(store);
      }
    }
  }

  private void beat() {
    if (closed) {
      return;
    }
    sequence++;
    List<Long> unresponsive = new ArrayList<>();
    for (Map.Entry<Long, Watched> each : watched.entrySet()) {
      long store = each.getKey();
      transport.send(
          new RaftEnvelope(
              GROUP_ID,
              storeId,
              store,
              new Message.HeartbeatRequest(storeId, store, incarnation, 0, sequence),
              Bytes.EMPTY));
      if (++each.getValue().missed > beatsMissedMax) {
        each.getValue().missed = 0;
        unresponsive.add(store);
      }
    }
    unresponsive.forEach(suspect::accept);
    schedule();
  }
}
