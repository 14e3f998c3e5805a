package io.arrowraft.sql.catalog;

import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The version of a table or view that a plan depends on. Immutable. */
public sealed interface StoredRelation {
  /** Returns the name, spelled as in the catalog. */
  TableName name();

  /** Returns whether a statement sees this version. */
  boolean isCurrent(StatementContext context);

  /** A table. Validating it takes no round trip while the client's schema lease lasts. */
  record OfTable(TableSchema schema) implements StoredRelation {
    @Override
    public TableName name() {
      return schema.tableName();
    }

    @Override
    public boolean isCurrent(StatementContext context) {
      TableSchema current = schemaOrNull(name(), context);
      return current != null && current.isSameVersion(schema);
    }
  }

  /** A view. Validating it takes one read, because views have no leases. */
  record OfView(TableName name, ViewDefinition definition) implements StoredRelation {
    @Override
    public boolean isCurrent(StatementContext context) {
      return view(name, context.reader(), context).equals(Optional.of(this));
    }
  }

  /**
   * Looks up a table or view. A name without an exact match refers to the only name that differs
   * from it in case.
   *
   * @param timestamp of a time travel query; empty for the statement's reader
   */
  static Optional<StoredRelation> find(
      TableName written, OptionalLong timestamp, StatementContext context) {
    TableSchema exact = timestamp.isEmpty() ? schemaOrNull(written, context) : null;
    if (exact != null) {
      return Optional.of(new OfTable(exact));
    }
    var client = context.engine().client();
    TransactionalReader reader =
        timestamp.isEmpty()
            ? context.reader()
            : client.snapshotAt(new Timestamp(timestamp.getAsLong()));
    List<TableName> found = context.await(CatalogNames.spellings(reader, written));
    List<TableName> same = found.stream().filter(n -> n.name().equals(written.name())).toList();
    List<TableName> candidates = same.isEmpty() ? found : same;
    if (candidates.size() > 1) {
      throw SqlError.UNKNOWN_TABLE.exception(
          "The name %s matches several tables that differ in case. Write it in its exact case.",
          written);
    }
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    TableName name = candidates.get(0);
    return view(name, reader, context)
        .or(
            () ->
                Optional.ofNullable(
                        timestamp.isEmpty()
                            ? schemaOrNull(name, context)
                            : context.await(client.tables().schema(reader, name)))
                    .map(OfTable::new));
  }

  private static Optional<StoredRelation> view(
      TableName name, TransactionalReader reader, StatementContext context) {
    return context
        .await(context.engine().client().tables().views().find(reader, name))
        .map(definition -> new OfView(name, definition));
  }

  private static TableSchema schemaOrNull(TableName name, StatementContext context) {
    try {
      return context.await(context.table(name).schemaAt(context.reads().snapshot()));
    } catch (ArrowraftException failure) {
      if (failure.code() != ErrorCode.UNKNOWN_TABLE) {
        throw failure;
      }
    } catch (SqlException failure) {
      if (failure.error() != SqlError.UNKNOWN_TABLE) {
        throw failure;
      }
    }
    return null;
  }
}
