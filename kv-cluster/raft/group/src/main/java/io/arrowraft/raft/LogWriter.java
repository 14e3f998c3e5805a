package io.arrowraft.raft;

import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.core.RaftSnapshot;
import io.arrowraft.raft.core.Ready;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Persists Readys in order and reports when each is durable. Installing a snapshot blocks all later
 * writes.
 */
final class LogWriter {
  private static final class InFlight {
    private final Ready ready;

    /**
     * Whether the Ready has a log write of its own. If so, its deferred messages are sent when that
     * write completes. If not, they are sent when all earlier writes have completed.
     */
    private final boolean written;

    private boolean durable;

    InFlight(Ready ready, boolean written) {
      this.ready = ready;
      this.written = written;
      this.durable = !written;
    }
  }

  private final EventLoop loop;
  private final LogStore store;
  private final GroupServices services;
  private final GroupLog log;
  private final BiConsumer<RaftSnapshot, Runnable> installer;
  private final Function<Message, Optional<RaftEnvelope>> addressed;
  private final Consumer<Ready> done;
  private final ArrayDeque<Ready> waiting = new ArrayDeque<>();
  private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private boolean installing;
  private boolean closed;

  /** Whether to wake the loop immediately when a write completes. Written only on the loop. */
  private volatile boolean urgent = true;

  /**
   * Creates the log writer of one group.
   *
   * @param installer installs a snapshot in the state machine and then runs its second argument
   * @param addressed wraps a message in an envelope; returns empty if the destination is unknown
   * @param done called in order for each Ready with a write, once the write is durable and the
   *     messages that depend on it have been sent
   */
  LogWriter(
      GroupServices services,
      GroupLog log,
      BiConsumer<RaftSnapshot, Runnable> installer,
      Function<Message, Optional<RaftEnvelope>> addressed,
      Consumer<Ready> done) {
    this.services = services;
    this.loop = services.loop();
    this.store = services.logs();
    this.log = log;
    this.installer = installer;
    this.addressed = addressed;
    this.done = done;
  }

  int depth() {
    return waiting.size() + inFlight.size();
  }

  /**
   * Sets whether the event loop must be woken as soon as a pending write completes. If not, it
   * handles completions when it next has other work. Votes and acknowledgements to peers are not
   * delayed in either case.
   */
  void setUrgent(boolean on) {
    urgent = on || waiting.size() > 0 || inFlight.stream().anyMatch(flight -> !flight.written);
  }

  void submit(Ready ready) {
    if (ready.persist().isPresent() || ready.hardState().isPresent()) {
      waiting.addLast(ready);
      pump();
    }
  }

  /** Discards queued Readys. Writes that are already in flight continue. */
  void close() {
    closed = true;
    urgent = true;
    waiting.clear();
    completeIfDrained();
  }

  /**
   * Returns a future that completes on the loop, after {@link #close}, when no writes are in
   * flight.
   */
  CompletableFuture<Void> drained() {
    return drained;
  }

  private void completeIfDrained() {
    inFlight.removeIf(flight -> flight.durable);
    if (inFlight.isEmpty()) {
      drained.complete(null);
    }
  }

  private void pump() {
    while (!installing && !waiting.isEmpty()) {
      Ready ready = waiting.removeFirst();
      if (ready.snapshot().isPresent()) {
        installing = true;
        installer.accept(ready.snapshot().get(), () -> loop.execute(() -> installed(ready)));
      } else {
        write(ready);
      }
    }
    complete();
  }

  private void installed(Ready ready) {
    if (closed) {
      return;
    }
    installing = false;
    write(ready);
    pump();
  }

  private void write(Ready ready) {
    if (!ready.mustSync()) {
      // Nothing to sync. Either only the commit index changed, which can be included in the next
      // write, or messages are waiting for earlier writes.
      ready.hardState().ifPresent(log::setHardState);
      if (ready.persist().isPresent()) {
        inFlight.addLast(new InFlight(ready, false));
      }
      return;
    }
    InFlight flight = new InFlight(ready, true);
    inFlight.addLast(flight);
    long sinceNanos = services.time().nanos();
    List<RaftEnvelope> acknowledgements = envelopes(ready.messagesAfterPersist());
    store.submit(
        log.write(
            ready,
            () -> {
              // Send from the log's thread, so that acknowledgements wait only for the disk and not
              // for the loop.
              acknowledgements.forEach(services.durableTransport()::send);
              services.meters().onAppended(services.time().nanos() - sinceNanos);
              loop.executeLazily(() -> written(flight));
              // Read {@code urgent} only after queuing the completion. If the loop sets the flag
              // later, the loop is already running and will find the queued completion.
              if (urgent) {
                loop.execute(() -> {});
              }
            }));
  }

  private List<RaftEnvelope> envelopes(List<Message> messages) {
    List<RaftEnvelope> envelopes = new ArrayList<>(messages.size());
    for (Message message : messages) {
      addressed.apply(message).ifPresent(envelopes::add);
    }
    return envelopes;
  }

  private void written(InFlight flight) {
    flight.durable = true;
    List<Entry> entries = flight.ready.entries();
    if (!entries.isEmpty()) {
      log.written(entries.get(entries.size() - 1));
    }
    if (closed) {
      completeIfDrained();
    } else {
      complete();
    }
  }

  private void complete() {
    while (!inFlight.isEmpty() && inFlight.peekFirst().durable) {
      InFlight first = inFlight.removeFirst();
      if (!first.written) {
        envelopes(first.ready.messagesAfterPersist()).forEach(services.transport()::send);
      }
      done.accept(first.ready);
    }
  }
}
