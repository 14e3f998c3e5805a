package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;

/**
 * Serialises commands with overlapping keys. Each requested key has a FIFO queue. The head of the
 * queue holds the latch, together with any directly following commands if all of them use shared
 * mode. A command joins the queues in ascending key order and stops at the first latch that it
 * cannot get. This prevents deadlocks and runs the commands on a key in arrival order.
 *
 * <p>Keys are not hashed to a fixed number of slots, because commands with thousands of keys would
 * then all block each other and the small commands behind them.
 *
 * <p>All loops of a scheduler share one instance, because a split or merge can move a key to
 * another loop while it is latched. Each ticket is confined to its own loop.
 */
final class Latches {

  /** A command's request for the latches of its keys. */
  static final class Ticket {
    private final List<Bytes> keys;
    private final boolean shares;
    private final Executor loop;
    private final Runnable granted;

    /** The ticket is queued on keys [0, joined) and holds all of them, except possibly the last. */
    private int joined;

    private boolean released;

    /** The queue whose latch the ticket does not hold yet, or null. Changed under its lock. */
    private volatile Queue waitsIn;

    /**
     * Creates a ticket without queueing it. May be called from any thread.
     *
     * @param shares whether other shared tickets may hold the same keys
     * @param loop runs the ticket's steps after it has waited
     * @param granted runs on the loop when a ticket that had to wait holds all its latches
     */
    Ticket(List<Bytes> keys, boolean shares, Executor loop, Runnable granted) {
      this.keys = keys.size() < 2 ? keys : keys.stream().sorted().distinct().toList();
      this.shares = shares;
      this.loop = loop;
      this.granted = granted;
    }

    /** Returns whether the command needs no latches and therefore blocks no other command. */
    boolean isEmpty() {
      return keys.isEmpty();
    }
  }

  /** The tickets that hold or wait for one key, in arrival order. Guarded by its map entry. */
  private static final class Queue {
    private final ArrayDeque<Ticket> tickets = new ArrayDeque<>(2);
    private int exclusive;

    /** Appends a ticket and returns whether it holds the latch immediately. */
    boolean join(Ticket ticket) {
      tickets.addLast(ticket);
      exclusive += ticket.shares ? 0 : 1;
      boolean holds = ticket.shares ? exclusive == 0 : tickets.size() == 1;
      if (!holds) {
        ticket.waitsIn = this;
      }
      return holds;
    }

    /** Removes a ticket, and adds the waiting tickets that now hold the latch to a list. */
    void leave(Ticket leaving, List<Ticket> woken) {
      exclusive -= leaving.shares ? 0 : 1;
      Invariant.check(tickets.remove(leaving), "ticket is missing from its queue");
      Ticket first = tickets.peekFirst();
      for (Ticket ticket : tickets) {
        if ((ticket.shares || ticket.equals(first)) && equals(ticket.waitsIn)) {
          ticket.waitsIn = null;
          woken.add(ticket);
        }
        if (!ticket.shares) {
          return;
        }
      }
    }
  }

  private final ConcurrentMap<Bytes, Queue> queues = new ConcurrentHashMap<>();

  /** Queues the ticket. Returns {@code true} if it holds all its latches immediately. */
  boolean acquire(Ticket ticket) {
    Invariant.check(ticket.joined == 0, "ticket is acquired twice", "joined", ticket.joined);
    return advance(ticket);
  }

  /**
   * Releases the latches that a ticket holds, stops waiting for the others, and wakes the commands
   * queued behind it.
   */
  void release(Ticket ticket) {
    List<Ticket> woken = new ArrayList<>();
    for (Bytes key : ticket.keys.subList(0, ticket.joined)) {
      queues.compute(
          key,
          (same, queue) -> {
            queue.leave(ticket, woken);
            return queue.tickets.isEmpty() ? null : queue;
          });
    }
    ticket.joined = 0;
    ticket.released = true;
    for (Ticket next : woken) {
      next.loop.execute(
          () -> {
            if (!next.released && advance(next)) {
              next.granted.run();
            }
          });
    }
  }

  private boolean advance(Ticket ticket) {
    boolean[] holds = {true};
    while (holds[0] && ticket.joined < ticket.keys.size()) {
      queues.compute(
          ticket.keys.get(ticket.joined++),
          (key, existing) -> {
            Queue queue = existing == null ? new Queue() : existing;
            holds[0] = queue.join(ticket);
            return queue;
          });
    }
    return holds[0];
  }
}
