package io.arrowraft.sql.parser.tree.query;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * {@code FOR UPDATE OF a, b NOWAIT}, {@code FOR SHARE} or {@code LOCK IN SHARE MODE}.
 *
 * @param tables the names or aliases after {@code OF}; empty for all tables
 * @param timeout that of {@code WAIT 5}, or zero for {@code NOWAIT} and {@code SKIP LOCKED}
 */
public record LockingClause(
    Strength strength, List<String> tables, Optional<Duration> timeout, boolean skipLocked) {
  public LockingClause {
    tables = List.copyOf(tables);
  }

  /** The requested kind of lock. */
  public enum Strength {
    UPDATE,
    SHARE
  }

  public boolean appliesTo(String alias) {
    return tables.isEmpty() || tables.stream().anyMatch(alias::equalsIgnoreCase);
  }
}
