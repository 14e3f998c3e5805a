package io.arrowraft.sql.write;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The writers of one statement: one for each table that it changes or locks for a foreign key. */
final class StatementWriters {
  private final StatementContext context;
  private final Map<TableName, TableWriter> writers = new HashMap<>();
  private final ForeignKeyEnforcer foreignKeys = new ForeignKeyEnforcer(this);

  StatementWriters(StatementContext context) {
    this.context = context;
  }

  StatementContext context() {
    return context;
  }

  ForeignKeyEnforcer foreignKeys() {
    return foreignKeys;
  }

  /** Returns the writer for a table, which must still have the schema that was planned with. */
  TableWriter of(TableSchema planned) {
    TableWriter writer = open(planned.tableName());
    if (writer.schema().tableId() != planned.tableId()
        || writer.schema().schemaVersion() != planned.schemaVersion()) {
      throw changed(planned.tableName(), "changed");
    }
    return writer;
  }

  /** Returns the writer for a table, or empty if the table does not exist now. */
  Optional<TableWriter> find(TableName name) {
    try {
      return Optional.of(open(name));
    } catch (InvalidRequestException rejected) {
      if (rejected.code() != ErrorCode.UNKNOWN_TABLE) {
        throw rejected;
      }
    } catch (SqlException rejected) {
      if (rejected.error() != SqlError.UNKNOWN_TABLE) {
        throw rejected;
      }
    }
    // The transaction can neither read nor write a table that is newer than it is.
    if (new ForeignKeyReferences(context).current(name).isPresent()) {
      throw changed(name, "was created");
    }
    return Optional.empty();
  }

  private TableWriter open(TableName name) {
    return writers.computeIfAbsent(
        name,
        absent ->
            new TableWriter(this, context.await(context.table(name).batch(context.transaction()))));
  }

  private static TransactionAbortedException changed(TableName name, String how) {
    return new TransactionAbortedException(
        ErrorCode.SCHEMA_CHANGED, "Table " + name + " " + how + " after the transaction began");
  }
}
