package io.arrowraft.runtime.security;

import io.arrowraft.keys.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The port through which a store applies the grants of SQL users. A future fails with {@link
 * Denial} if the user lacks a privilege. Any other failure means that the decision is not known,
 * and the request must not run either. Thread-safe, and no method blocks.
 */
public interface GrantAuthority {
  /** States the privilege that a user lacks, and the statement that grants it. */
  final class Denial extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Denial(String message) {
      super(message, null, false, false);
    }
  }

  /**
   * Checks the accesses of one request.
   *
   * @param startTs the start timestamp if the request is an optimistic prewrite, and 0 otherwise
   * @return the keys of {@link KeyAccess.Kind#PUT} accesses that the user may create but not
   *     overwrite, each with the denial to report if it exists
   */
  CompletableFuture<Map<Bytes, Denial>> check(String user, List<KeyAccess> accesses, long startTs);

  /** Describes a write for the audit log if it changes a table, view, namespace or user. */
  Optional<String> describeCatalogChange(KeyAccess write);

  /**
   * Allocates a table id that the user can load and then publish under the given name only.
   *
   * @return empty if the user is not restricted
   */
  CompletableFuture<OptionalLong> reserveTableId(String user, String namespace, String table);

  /**
   * Starts the oldest pending schema change of a table, without waiting for it.
   *
   * @return false, and starts nothing, if the user is not restricted
   */
  CompletableFuture<Boolean> runSchemaChange(String user, String namespace, String table);

  /**
   * Determines the outcome of a transaction from its primary key, and rolls it back if it has
   * expired.
   *
   * @return the commit timestamp, 0 if it was rolled back, or empty if it is still undecided
   */
  CompletableFuture<OptionalLong> outcome(Bytes primary, long startTs);
}
