package io.arrowraft.sql.replicate;

import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.source.SourceAddress;
import io.arrowraft.table.TableName;
import java.util.List;

/**
 * What to replicate, and where.
 *
 * @param include patterns of the tables to replicate; empty for all
 * @param threads the number of connections that read a snapshot
 */
public record ReplicationOptions(
    SourceAddress source,
    String namespace,
    List<String> include,
    List<String> exclude,
    int threads) {
  private static final int THREADS_MAX = 64;

  public ReplicationOptions {
    if (!TableName.isValid(namespace) || TableName.isTemporary(namespace)) {
      throw new ReplicationException(
          "'%s' is not a valid name for a namespace. Choose another one with --into.", namespace);
    } else if (threads < 1 || threads > THREADS_MAX) {
      throw new ReplicationException(
          "--threads must be between 1 and %d, but is %d.", THREADS_MAX, threads);
    }
  }
}
