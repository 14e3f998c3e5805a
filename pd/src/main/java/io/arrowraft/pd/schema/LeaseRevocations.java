package io.arrowraft.pd.schema;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.pd.schema.SchemaLeaseRegistry.Holder;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.LruCache;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Notifies the holders of revoked schema leases, and waits for them. A lost notification only makes
 * the wait last until the lease expires. Confined to the event loop.
 */
public final class LeaseRevocations {
  private static final int MAILBOXES_MAX = 65_536;

  /** Shorter than the timeout of a client's attempt. */
  private static final Duration WATCH_MAX = Duration.ofSeconds(2);

  /** The revocations that a holder has not received, and its waiting request, which may be null. */
  private static final class Mailbox {
    final Map<Long, Long> revokedBefore = new TreeMap<>();
    CompletableFuture<Void> watcher;
  }

  private record Revocation(Holder caller, long before, CompletableFuture<Void> over) {}

  private final SchemaLeaseRegistry registry;
  private final EventLoop loop;
  private final LruCache<Holder, Mailbox> mailboxes =
      LruCache.ofEntries(MAILBOXES_MAX, (holder, evicted) -> {});
  private final Map<Long, List<Revocation>> waiting = new TreeMap<>();

  public LeaseRevocations(SchemaLeaseRegistry registry, EventLoop loop) {
    this.registry = registry;
    this.loop = loop;
  }

  /**
   * Revokes the leases that start before a timestamp, and waits until they are released or expire.
   *
   * @return the result of {@link SchemaLeaseRegistry#latestStart} afterwards
   */
  public CompletableFuture<Long> revoke(long tableId, Holder caller, long before, Timestamp now) {
    registry.revoke(tableId, before);
    List<Holder> others = registry.others(tableId, caller, before);
    long latest = registry.latestStart(tableId, caller, before);
    Duration left =
        SchemaLeaseRegistry.LEASE.minusMillis(
            now.physicalMillis() - new Timestamp(latest).physicalMillis());
    if (others.isEmpty() || left.isNegative()) {
      return CompletableFuture.completedFuture(latest);
    }
    for (Holder holder : others) {
      Mailbox mailbox = mailboxes.computeIfAbsent(holder, absent -> new Mailbox());
      mailbox.revokedBefore.merge(tableId, before, Math::max);
      if (mailbox.watcher != null) {
        mailbox.watcher.complete(null);
      }
    }
    Revocation revocation = new Revocation(caller, before, after(left));
    waiting.computeIfAbsent(tableId, id -> new ArrayList<>()).add(revocation);
    return revocation
        .over()
        .thenApply(
            over -> {
              waiting.computeIfPresent(
                  tableId, (id, all) -> all.remove(revocation) && all.isEmpty() ? null : all);
              return registry.latestStart(tableId, caller, before);
            });
  }

  public void release(long tableId, Holder holder, long before) {
    registry.release(tableId, holder, before);
    for (Revocation each : List.copyOf(waiting.getOrDefault(tableId, List.of()))) {
      if (registry.others(tableId, each.caller(), each.before()).isEmpty()) {
        each.over().complete(null);
      }
    }
  }

  /** Returns a holder's revocations by table id, after waiting a while for one. */
  public CompletableFuture<Map<Long, Long>> watch(Holder holder) {
    Mailbox mailbox = mailboxes.computeIfAbsent(holder, absent -> new Mailbox());
    if (mailbox.watcher != null) {
      mailbox.watcher.complete(null);
    }
    mailbox.watcher =
        mailbox.revokedBefore.isEmpty()
            ? after(WATCH_MAX)
            : CompletableFuture.completedFuture(null);
    return mailbox.watcher.thenApply(
        over -> {
          Map<Long, Long> revoked = new TreeMap<>(mailbox.revokedBefore);
          mailbox.revokedBefore.clear();
          return revoked;
        });
  }

  private CompletableFuture<Void> after(Duration delay) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    Timer timer = loop.schedule(delay, () -> over.complete(null));
    over.thenRun(timer::cancel);
    return over;
  }
}
