package io.arrowraft.sql.execute.write;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.spark.planner.ddl.CreateTableTranslator;
import io.arrowraft.spark.planner.options.TableProperty;
import io.arrowraft.sql.catalog.metadata.CatalogReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.plan.WritePlan.OnDuplicate;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.spi.BulkWriter;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.types.StructType;

/**
 * Bulk ingestion: writes a stream of rows to a table atomically. A small append is an ordinary
 * transaction, and everything else uses the {@link BulkWriter}.
 */
public final class Ingestion implements SqlCommand {
  /** Publishing staged rows blocks the table's writers, which a small append should not do. */
  private static final long SMALL_INPUT_BYTES = 8L << 20;

  /** The behaviour for an existing and for a missing table. */
  public enum Mode {
    /** Creates the table, and fails if it exists. */
    CREATE,
    /** Adds to the table, and fails if it does not exist. */
    APPEND,
    CREATE_OR_APPEND,
    /** Creates the table, or replaces its schema and its rows. */
    REPLACE
  }

  private final TableName table;
  private final Mode mode;
  private final List<String> primaryKey;
  private final StructType schema;
  private final RowStream rows;

  private Ingestion(
      TableName table, Mode mode, List<String> primaryKey, StructType schema, RowStream rows) {
    this.table = table;
    this.mode = mode;
    this.primaryKey = List.copyOf(primaryKey);
    this.schema = schema;
    this.rows = rows;
  }

  /**
   * Returns the command, whose result is an {@code UpdateResult}. It commits the session's open
   * transaction first, commits its own rows, and must not be retried.
   *
   * @param table resolved regardless of case
   * @param primaryKey the key of a table that the command creates; may be empty
   * @param schema its columns are matched with those of an existing table by name
   * @param rows the caller closes the stream
   */
  public static SqlCommand command(
      TableName table, Mode mode, List<String> primaryKey, StructType schema, RowStream rows) {
    return new Ingestion(table, mode, primaryKey, schema, rows);
  }

  /** Returns a command that adds rows to an existing table in the session's transaction. */
  public static SqlCommand inTransaction(TableName table, StructType schema, RowStream rows) {
    return new SqlCommand() {
      @Override
      public boolean writesRows() {
        return true;
      }

      @Override
      public UpdateResult execute(StatementContext context) {
        CatalogReader catalog = new CatalogReader(context);
        TableName name = catalog.resolve(List.of(table.namespace(), table.name()));
        require(context, Privilege.INSERT, name);
        TableSchema target = catalog.existingTable(name);
        IngestedRows input = new IngestedRows(context, target, schema, rows);
        insert(context, new StatementWriter(context, target, /* ignore= */ false), input);
        return new UpdateResult(input.count(), input.count(), 0);
      }
    };
  }

  @Override
  public boolean commitsTransaction() {
    return true;
  }

  @Override
  public UpdateResult execute(StatementContext context) {
    CatalogReader catalog = new CatalogReader(context);
    TableName name = catalog.resolve(List.of(table.namespace(), table.name()));
    require(context, Privilege.INSERT, name);
    Optional<TableSchema> existing =
        mode == Mode.APPEND ? Optional.of(catalog.existingTable(name)) : catalog.table(name);

    long count;
    if (existing.isPresent() && (mode == Mode.APPEND || mode == Mode.CREATE_OR_APPEND)) {
      count = append(context, existing.get());
    } else {
      require(context, Privilege.CREATE, name);
      if (catalog.namespace(name.namespace()).isEmpty()) {
        throw SqlError.UNKNOWN_DATABASE.exception(
            "Unknown database '%s'. Create it with CREATE DATABASE.", name.namespace());
      }
      if (catalog.view(name).isPresent() || (existing.isPresent() && mode == Mode.CREATE)) {
        throw exists(name);
      }
      count = create(context, name, existing);
    }
    return new UpdateResult(count, count, 0);
  }

  private long create(StatementContext context, TableName name, Optional<TableSchema> old) {

    if (old.isPresent()) {
      require(context, Privilege.DROP, name);
    }
    Map<String, String> properties = new TreeMap<>();
    if (!primaryKey.isEmpty()) {
      properties.put(TableProperty.PRIMARY_KEY.key(), String.join(",", primaryKey));
    }
    Column[] columns =
        Arrays.stream(schema.fields())
            .map(field -> Column.create(field.name(), field.dataType(), field.nullable()))
            .toArray(Column[]::new);
    TableDefinition definition =
        CreateTableTranslator.definition(name, columns, List.of(), properties);
    return context
        .engine()
        .services()
        .bulkWriter()
        .create(
            definition,
            old.isPresent() ? BulkWriter.IfExists.REPLACE : BulkWriter.IfExists.FAIL,
            created ->
                new BulkInput(context, created, new IngestedRows(context, created, schema, rows)))
        .orElseThrow(() -> exists(name));
  }

  private long append(StatementContext context, TableSchema target) {
    IngestedRows input = new IngestedRows(context, target, schema, rows);
    StatementWriter writer = new StatementWriter(context, target, /* ignore= */ false);
    // A distributed transaction always checks foreign keys, and does not see all of its own rows.
    boolean needsSession =
        target.enforcedKeys().stream()
            .anyMatch(
                key ->
                    key.parent().equals(target.tableName())
                        || !context.session().checksForeignKeys());
    if (needsSession || input.fitsIn(SMALL_INPUT_BYTES)) {
      insert(context, writer, input);
      return input.count();
    }
    context.redaction().onRowsOf(target.tableName());
    context.engine().services().bulkWriter().append(target, new BulkInput(context, target, input));
    return input.count();
  }

  private static void insert(StatementContext context, StatementWriter writer, IngestedRows input) {
    RowInserter inserter = new RowInserter(context, writer, OnDuplicate.FAIL, null);
    for (boolean more = true; more; ) {
      more = input.forEach(StatementWriter.BATCH_ROWS, inserter::add);
      inserter.flush();
    }
  }

  private static void require(StatementContext context, Privilege privilege, TableName name) {
    context.session().user().require(privilege, name.namespace(), name.name());
  }

  private static RuntimeException exists(TableName name) {
    return SqlError.TABLE_EXISTS.exception(
        "Table '%s' already exists. Append to it, replace it, or choose another name.", name);
  }
}
