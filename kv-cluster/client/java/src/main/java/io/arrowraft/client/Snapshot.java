package io.arrowraft.client;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.TransactionalReader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A read-only view of all tables and transactional keys at one timestamp. It takes no locks and
 * need not be closed. It stays readable for the cluster's {@code gc.gc-life-time}, 10 minutes by
 * default, or while it is {@linkplain #pin pinned}.
 */
public final class Snapshot extends ReadContext {
  private static final Duration PIN_TTL = Duration.ofMinutes(1);

  private final SnapshotReader reader;

  Snapshot(Database database, SnapshotReader reader) {
    super(database);
    this.reader = reader;
  }

  @Override
  public Timestamp timestamp() {
    return reader.timestamp();
  }

  /**
   * Protects this snapshot from garbage collection with a service safe point, for a long read. The
   * protection ends when the pin is closed, a minute after this process dies, or after one day.
   *
   * @throws TransactionAbortedException {@link ErrorCode#TIMESTAMP_TOO_OLD} if garbage collection
   *     has already passed the snapshot
   */
  public Pin pin() {
    AsyncClient client = database.client();
    Timestamp unique = await(client::timestamp);
    return new Pin(
        await(() -> client.serviceSafePoint("snapshot-" + unique, timestamp()).keepAlive(PIN_TTL)));
  }

  @Override
  TransactionalReader reader() {
    return reader;
  }

  @Override
  <R> R await(Supplier<CompletableFuture<R>> operation) {
    return database.waits().read(operation);
  }

  @Override
  public String toString() {
    return "Snapshot at " + timestamp();
  }

  /** Keeps a snapshot readable until it is closed. */
  public static final class Pin implements AutoCloseable {
    private final ServiceSafePoint safePoint;

    private Pin(ServiceSafePoint safePoint) {
      this.safePoint = safePoint;
    }

    /** Allows garbage collection to pass the snapshot. Idempotent. */
    @Override
    public void close() {
      safePoint.close();
    }
  }
}
