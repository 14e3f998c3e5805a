package io.arrowraft.sql.session;

import io.arrowraft.sql.expression.value.SqlValue;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The changes that the expressions of one statement make to its session. They outlast a failure, as
 * in MySQL, but are undone before the statement's rows are computed again.
 */
public final class StatementEffects {
  private final ClientSession session;
  private final Map<String, SqlValue> overwritten = new HashMap<>();
  private final long earlierInsertId;
  private OptionalLong insertId = OptionalLong.empty();
  private OptionalLong foundRows = OptionalLong.empty();
  private int offset = -1;

  StatementEffects(ClientSession session) {
    this.session = session;
    this.earlierInsertId = session.lastInsertId();
  }

  /** Assigns a user variable, whose name is in lower case and has its {@code @}. */
  public void assign(String variable, SqlValue value) {
    overwritten.computeIfAbsent(variable, session::variable);
    session.variables().setUser(variable.substring(1), value);
  }

  /** Implements {@code LAST_INSERT_ID(value)}. */
  public void setInsertId(long value) {
    insertId = OptionalLong.of(value);
    session.setLastInsertId(value);
  }

  public OptionalLong insertId() {
    return insertId;
  }

  /** Sets the result of {@code SQL_CALC_FOUND_ROWS}. */
  public void setFoundRows(long count) {
    foundRows = OptionalLong.of(count);
  }

  /** Notes that the statement runs a query with an {@code OFFSET}, which may be 0. */
  public void setOffset(int rows) {
    offset = rows;
  }

  public boolean ranQuery() {
    return offset >= 0;
  }

  /** Returns the next value of {@code FOUND_ROWS()}, or -1 if the offset has skipped all rows. */
  public long foundRows(long returned) {
    return foundRows.orElse(offset <= 0 ? returned : returned == 0 ? -1 : offset + returned);
  }

  /** Restores the variables and the last insert id. */
  public void undo() {
    overwritten.forEach(
        (variable, value) -> session.variables().restoreUser(variable.substring(1), value));
    overwritten.clear();
    insertId = OptionalLong.empty();
    session.setLastInsertId(earlierInsertId);
  }
}
