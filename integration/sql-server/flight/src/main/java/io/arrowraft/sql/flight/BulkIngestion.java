package io.arrowraft.sql.flight;

import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.catalog.metadata.CatalogReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.execute.write.Ingestion;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.table.TableName;
import io.arrowraft.table.error.SchemaException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest.TableDefinitionOptions;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest.TableDefinitionOptions.TableNotExistOption;

/** Runs a {@code CommandStatementIngest}. */
final class BulkIngestion {
  /** The option with the comma-separated primary key columns of a table that is created. */
  private static final String PRIMARY_KEY = "primary_key";

  private BulkIngestion() {}

  /** Returns the number of rows written. */
  static long run(
      FlightSession session, SqlSession sql, CommandStatementIngest request, Upload upload) {
    // ADBC's driver omits the id of its transaction, so the session's transaction is implied.
    if (!request.getTransactionId().isEmpty()) {
      session.transaction().check(request.getTransactionId());
    }
    TableName table = target(sql, request);
    Ingestion.Mode mode = mode(request.getTableDefinitionOptions());
    List<String> primaryKey = primaryKey(request);
    if (session.receive(upload).schema().isEmpty()) {
      throw SqlError.INVALID_ARGUMENT.exception("The data for table %s has no columns.", table);
    }
    boolean inTransaction = sql.inTransaction() || !sql.isAutocommit();
    SqlCommand command =
        inTransaction && appends(sql, table, mode)
            ? Ingestion.inTransaction(table, upload.schema(), upload)
            : Ingestion.command(table, mode, primaryKey, upload.schema(), upload);
    return BatchExecution.count(sql.execute("Ingest into " + table, command));
  }

  private static boolean appends(SqlSession sql, TableName table, Ingestion.Mode mode) {
    if (mode != Ingestion.Mode.CREATE_OR_APPEND) {
      return mode == Ingestion.Mode.APPEND;
    }
    AtomicBoolean exists = new AtomicBoolean();
    sql.execute(
        "Find " + table,
        context -> {
          CatalogReader catalog = new CatalogReader(context);
          TableName name = catalog.resolve(List.of(table.namespace(), table.name()));
          exists.set(catalog.table(name).isPresent());
          return UpdateResult.NONE;
        });
    return exists.get();
  }

  private static TableName target(SqlSession sql, CommandStatementIngest request) {
    if (request.getTemporary()) {
      throw SqlError.UNSUPPORTED.exception(
          "Ingestion into a temporary table is not supported. Use a regular table.");
    }
    if (!request.getCatalog().isEmpty()) {
      throw SqlError.UNKNOWN_DATABASE.exception(
          "Unknown catalog '%s'. The server has no catalogs; specify a namespace as the schema.",
          request.getCatalog());
    }
    String namespace =
        request.getSchema().isEmpty() ? sql.state().database().orElse(null) : request.getSchema();
    if (namespace == null) {
      throw SqlError.NO_DATABASE_SELECTED.exception(
          "No database selected. Run USE, or specify the schema of table '%s'.",
          request.getTable());
    }
    try {
      return new TableName(namespace, request.getTable());
    } catch (SchemaException invalid) {
      throw SqlError.INVALID_ARGUMENT.exception("%s", invalid.getMessage());
    }
  }

  private static Ingestion.Mode mode(TableDefinitionOptions options) {
    boolean create = options.getIfNotExist() == TableNotExistOption.TABLE_NOT_EXIST_OPTION_CREATE;
    Ingestion.Mode mode =
        switch (options.getIfExists()) {
          case TABLE_EXISTS_OPTION_APPEND ->
              create ? Ingestion.Mode.CREATE_OR_APPEND : Ingestion.Mode.APPEND;
          case TABLE_EXISTS_OPTION_REPLACE -> create ? Ingestion.Mode.REPLACE : null;
          default -> create ? Ingestion.Mode.CREATE : null;
        };
    if (mode == null) {
      throw SqlError.UNSUPPORTED.exception(
          "Ingestion with %s and %s is not supported. Append, or allow creating the table.",
          options.getIfExists(), options.getIfNotExist());
    }
    return mode;
  }

  private static List<String> primaryKey(CommandStatementIngest request) {
    for (String option : request.getOptionsMap().keySet()) {
      if (!option.equals(PRIMARY_KEY)) {
        throw SqlError.INVALID_ARGUMENT.exception(
            "Unknown ingestion option '%s'. The only option is %s.", option, PRIMARY_KEY);
      }
    }
    String columns = request.getOptionsOrDefault(PRIMARY_KEY, "");
    return columns.isBlank()
        ? List.of()
        : Stream.of(columns.split(",")).map(String::strip).toList();
  }
}
