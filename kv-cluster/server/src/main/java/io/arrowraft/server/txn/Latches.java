package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serialises commands whose keys meet. Each key that is wanted has a queue whose head holds it,
 * together with those right behind it if they may all share it. A command joins the queues of its
 * keys in ascending order and stops where it does not hold one, so that two commands never wait for
 * each other, and commands on one key run in the order in which they came.
 *
 * <p>Keys are not hashed to a fixed number of slots: commands of a thousand keys would then all
 * wait for each other, and small ones behind them.
 *
 * <p>Owned by the scheduler's loop; not safe for other threads.
 */
final class Latches {

  /** A command's place in the queues. */
  static final class Ticket {
    private final List<Bytes> keys;
    private final boolean shares;
    private final Runnable granted;
    // Keys [0, joined) have this ticket in their queue; it holds all of them but perhaps the last.
    private int joined;
    private boolean waiting;

    private Ticket(List<Bytes> keys, boolean shares, Runnable granted) {
      this.keys = keys;
      this.shares = shares;
      this.granted = granted;
    }

    private boolean waitsAt(Bytes key) {
      return waiting && keys.get(joined - 1).equals(key);
    }

    /** Whether it is for no key, so that nobody has to wait for it. */
    boolean isEmpty() {
      return keys.isEmpty();
    }
  }

  /** Those who have joined a key's queue, in order. */
  private static final class Queue {
    private final ArrayDeque<Ticket> tickets = new ArrayDeque<>(2);
    private int alone;

    /** Whether the newcomer holds the key at once. */
    boolean join(Ticket ticket) {
      tickets.addLast(ticket);
      alone += ticket.shares ? 0 : 1;
      return ticket.shares ? alone == 0 : tickets.size() == 1;
    }

    boolean leave(Ticket ticket) {
      alone -= ticket.shares ? 0 : 1;
      return tickets.remove(ticket);
    }

    /** Adds those who wait here although they hold the key by now. */
    void addGranted(Bytes key, List<Grant> granted) {
      Ticket first = tickets.peekFirst();
      for (Ticket ticket : tickets) {
        if (!ticket.shares && !ticket.equals(first)) {
          return;
        }
        if (ticket.waitsAt(key)) {
          granted.add(new Grant(ticket, key));
        }
        if (!ticket.shares) {
          return;
        }
      }
    }
  }

  private record Grant(Ticket ticket, Bytes key) {}

  private final Map<Bytes, Queue> queues = new HashMap<>();

  /**
   * A ticket for {@code keys}, which joins no queue yet. Callable from any thread.
   *
   * @param granted runs on the loop when a ticket that had to wait holds everything
   */
  Ticket ticket(List<Bytes> keys, Runnable granted) {
    return ticket(keys, false, granted);
  }

  /**
   * As {@link #ticket(List, Runnable)}.
   *
   * @param shares whether others that share may hold the same keys
   */
  Ticket ticket(List<Bytes> keys, boolean shares, Runnable granted) {
    List<Bytes> inOrder = keys.size() < 2 ? keys : keys.stream().sorted().distinct().toList();
    return new Ticket(inOrder, shares, granted);
  }

  /** Joins the queues; {@code true} if the ticket holds everything at once. */
  boolean acquire(Ticket ticket) {
    Invariant.check(ticket.joined == 0, "ticket acquires twice", "joined", ticket.joined);
    return advance(ticket);
  }

  /** Leaves all queues, whether the ticket holds its keys or waits, and lets others go on. */
  void release(Ticket ticket) {
    List<Grant> next = new ArrayList<>();
    for (int i = 0; i < ticket.joined; i++) {
      Bytes key = ticket.keys.get(i);
      Queue queue = queues.get(key);
      Invariant.check(queue.leave(ticket), "ticket is missing from its queue", "key", key);
      if (queue.tickets.isEmpty()) {
        queues.remove(key);
      } else {
        queue.addGranted(key, next);
      }
    }
    ticket.joined = 0;
    ticket.waiting = false;
    for (Grant grant : next) {
      // Whoever went on just now may have let this one go on as well.
      if (grant.ticket().waitsAt(grant.key()) && advance(grant.ticket())) {
        grant.ticket().granted.run();
      }
    }
  }

  private boolean advance(Ticket ticket) {
    if (ticket.waiting) {
      // It waited in the last queue that it joined and holds that key now.
      ticket.waiting = false;
    }
    while (ticket.joined < ticket.keys.size()) {
      Bytes key = ticket.keys.get(ticket.joined);
      Queue queue = queues.computeIfAbsent(key, absent -> new Queue());
      ticket.joined++;
      if (!queue.join(ticket)) {
        ticket.waiting = true;
        return false;
      }
    }
    return true;
  }
}
