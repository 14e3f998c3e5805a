package io.arrowraft.rows;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.TableName;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The settings of the session that writes rows.
 *
 * @param now the time for defaults and {@code ON UPDATE}; empty for the start of the transaction
 * @param zone see {@link io.arrowraft.function.stored.WriteContext#zone}
 */
public record WriteOptions(
    ForeignKeys foreignKeys, Optional<Instant> now, Optional<ZoneId> zone, CascadeGuard guard) {
  /** Approves the rows that a cascade has locked, before it changes them. Must not block. */
  public interface CascadeGuard {
    /** Calls do not overlap. A failure of the future fails the write. */
    CompletableFuture<Void> approve(TableName child, List<Bytes> rowKeys);
  }

  /** How foreign keys are enforced. */
  public enum ForeignKeys {
    CASCADING,
    /** A change that would cascade is rejected. */
    RESTRICTING,
    UNCHECKED
  }

  static WriteOptions of(ForeignKeys foreignKeys) {
    return new WriteOptions(
        foreignKeys,
        Optional.empty(),
        Optional.empty(),
        (child, rowKeys) -> CompletableFuture.completedFuture(null));
  }
}
