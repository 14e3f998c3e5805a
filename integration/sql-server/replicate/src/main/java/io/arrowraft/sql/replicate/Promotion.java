package io.arrowraft.sql.replicate;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.replicate.state.ReplicaCatalog;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import io.arrowraft.sql.replicate.state.ReplicationState;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Ends a replication, and makes its tables ordinary tables. */
public final class Promotion {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private Promotion() {}

  /**
   * Waits until all tables that can be replicated are live, and have every transaction that the
   * source has committed now.
   *
   * @return the records at that time
   */
  public static ReplicaCatalog awaitCurrent(
      AsyncClient client, ReplicationOptions options, Duration timeout)
      throws InterruptedException {
    ReplicaCatalog catalog = read(client, options);
    SourcePosition end;

    try (SourceServer server = new SourceServer(options.source())) {
      Replicator.requireSameHistory(catalog.state(), server);
      end = server.positionLike(catalog.state().position());
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      Set<String> missing = new TreeSet<>(catalog.tables().keySet());
      Map<String, ReplicaTable> tables = catalog.tables();
      missing.removeIf(name -> Set.of(Phase.LIVE, Phase.FAILED).contains(tables.get(name).phase()));
      // The tables are listed before the first update of the record.
      if (missing.isEmpty()
          && catalog.state().updatedMillis() > 0
          && catalog.state().position().contains(end)) {
        return catalog;
      } else if (System.nanoTime() - deadline > 0) {
        throw new ReplicationException(
            "The replica is incomplete after %d s: it is at %s, the source is at %s, and %d tables are not live %s. Ensure that `arrowraft replicate` is running, or use --force.",
            timeout.toSeconds(),
            catalog.state().position().describe(),
            end.describe(),
            missing.size(),
            missing);
      }
      Thread.sleep(POLL_INTERVAL.toMillis());
      catalog = read(client, options);
    }
  }

  private static ReplicaCatalog read(AsyncClient client, ReplicationOptions options) {
    return ReplicaCatalog.get(client, client.await(client.snapshot()), options.namespace());
  }

  /**
   * Stops the replicating process, and makes the live tables writable.
   *
   * @return the final records
   */
  public static ReplicaCatalog promote(AsyncClient client, ReplicationOptions options) {
    ReplicationState last = read(client, options).state();
    long owner = client.await(client.timestamp()).value();
    ReplicaCatalog catalog =
        ReplicaCatalog.claim(
            client,
            options.namespace(),
            found ->
                ReplicaCatalog.requireOwner(found, last.owner())
                    .ownedBy(owner, last.source(), last.server()));
    catalog.promote();
    return catalog;
  }
}
