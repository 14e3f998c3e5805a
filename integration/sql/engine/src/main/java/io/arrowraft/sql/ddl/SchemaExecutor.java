package io.arrowraft.sql.ddl;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.internal.table.Tables;
import io.arrowraft.client.internal.table.change.SchemaChange;
import io.arrowraft.client.internal.table.change.SchemaJob;
import io.arrowraft.client.internal.table.schema.NameMatching;
import io.arrowraft.spark.catalog.ddl.CreateTableTranslator;
import io.arrowraft.spark.catalog.ddl.StoredConstraint;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.metadata.CatalogReader;
import io.arrowraft.sql.metadata.InformationSchema;
import io.arrowraft.sql.metadata.SessionlessSpark;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.SqlPlanner;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.route.QueryRouter;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.text.Dialect;
import io.arrowraft.sql.text.SqlText;
import io.arrowraft.sql.write.ForeignKeyReferences;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableInfo;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;
import org.apache.spark.sql.internal.SQLConf;

/**
 * Runs the table operations of one statement, whichever syntax it has: resolves names, checks
 * privileges, and keeps foreign keys consistent.
 */
final class SchemaExecutor {
  private final StatementContext context;
  private final SqlPlanner planner;
  private final QueryRouter queries;
  private final ForeignKeyDefinitions foreignKeys;
  private CatalogReader catalog;

  SchemaExecutor(StatementContext context, SqlPlanner planner, QueryRouter queries) {
    this.context = context;
    this.planner = planner;
    this.queries = queries;
    this.foreignKeys = new ForeignKeyDefinitions(this);
  }

  StatementContext context() {
    return context;
  }

  Tables tables() {
    return context.engine().client().tables();
  }

  ForeignKeyDefinitions foreignKeys() {
    return foreignKeys;
  }

  /** Returns the catalog, as of some time after the last {@link #change}. */
  CatalogReader catalog() {
    if (catalog == null) {
      catalog = new CatalogReader(context);
    }
    return catalog;
  }

  /** Waits for an operation that changes the catalog. */
  <T> T change(CompletableFuture<? extends T> operation) {
    catalog = null;
    return context.await(operation);
  }

  void warn(String message) {
    context.session().warn(SqlError.UNSUPPORTED, message);
  }

  /** Plans a query, which checks the privileges for it. */
  BoundStatement plan(SqlText query) {
    return planner.plan(requireQuery(query), List.of(), context);
  }

  /** Like {@link #plan}, but in the dialect of the text and with constant literals. */
  QueryPlan planAsWritten(SqlText query) {
    return planner.planAsWritten(requireQuery(query), context);
  }

  private static SqlText requireQuery(SqlText text) {
    if (text.needsTransaction()) {
      throw SqlError.SYNTAX.exception("Expected a query without locks, but found: %s", text);
    }
    return text;
  }

  RowStream execute(BoundStatement query) {
    return queries.execute((QueryPlan) query.plan(), query.parameters(), context);
  }

  /** Runs a command on Spark without any check. */
  StatementResult executeOnSpark(LogicalPlan command) {
    // Settings that are bound to this thread would hide those of the Spark session.
    return SQLConf.withExistingConf(null, () -> queries.executeOnSpark(command, context));
  }

  /** Returns the stored name of a table or view, on which the user must have some privileges. */
  TableName resolve(List<String> parts, Privilege... privileges) {
    TableName name = catalog().resolve(parts);
    for (Privilege privilege : privileges) {
      context.session().user().require(privilege, name.namespace(), name.name());
    }
    return name;
  }

  /** Returns the name for a new table or view, or empty if the statement must do nothing. */
  Optional<TableName> newName(List<String> parts, CreateMode mode) {
    TableName name =
        mode.replaces()
            ? resolve(parts, Privilege.CREATE, Privilege.DROP)
            : resolve(parts, Privilege.CREATE);
    if (catalog().namespace(name.namespace()).isEmpty()) {
      // As in Spark, its dialect creates a missing namespace.
      if (context.session().dialect() == Dialect.MYSQL
          || InformationSchema.isNamed(name.namespace())) {
        throw unknownNamespace(name.namespace());
      }
      context.session().user().require(Privilege.CREATE, name.namespace(), null);
    }
    if (!mode.replaces()
        && (catalog().table(name).isPresent() || catalog().view(name).isPresent())) {
      reportExisting(name, mode);
      return Optional.empty();
    }
    return Optional.of(name);
  }

  /** Fails, or only warns if the statement has {@code IF NOT EXISTS}. */
  void reportExisting(TableName name, CreateMode mode) {
    report(
        SqlError.TABLE_EXISTS.exception("Table '%s' already exists", name),
        mode == CreateMode.IF_NOT_EXISTS);
  }

  /** Throws an error, or turns it into a warning if it is {@code tolerated}. */
  void report(SqlException error, boolean tolerated) {
    if (!tolerated) {
      throw error;
    }
    context.session().warn(error.error(), error.getMessage());
  }

  static SqlException unknownNamespace(String name) {
    return SqlError.UNKNOWN_DATABASE.exception("Unknown database '%s'", name);
  }

  /** Checks the stored expressions that a statement declares for a new table. */
  TableDefinition declared(TableDefinition table) {
    requireSameMeaning(Optional.empty(), table.toSchema(1));
    return table;
  }

  private void requireSameMeaning(Optional<TableSchema> before, TableSchema after) {
    if (context.session().dialect() == Dialect.MYSQL) {
      StoredMeanings.checkTypes(before, after);
    }
  }

  /** Creates or replaces a table without rows. */
  void create(List<String> parts, CreateMode mode, Function<TableName, TableDefinition> define) {
    newName(parts, mode)
        .map(define)
        .ifPresent(
            given -> {
              Optional<TableSchema> replaced = replacedTable(given.name(), mode);
              TableDefinition table = foreignKeys.prepare(given);
              if (replaced.isPresent()) {
                await(change(tables().replaceTable(table)));
                foreignKeys.release(replaced.get());
              } else if (!change(tables().createTableIfAbsent(table, NameMatching.IGNORE_CASE))) {
                reportExisting(table.name(), mode);
              }
            });
  }

  /** Creates an empty copy of a table. As in MySQL, it has no enforced foreign keys. */
  void createLike(List<String> parts, CreateMode mode, List<String> sourceParts) {
    TableSchema source = catalog().existingTable(resolve(sourceParts, Privilege.SELECT));
    Table table = SessionlessSpark.resolved(context, source).table();
    List<String> omitted =
        ForeignKeyReferences.enforcedKeys(source).stream().map(TableConstraint::name).toList();
    TableInfo info =
        new TableInfo.Builder()
            .withColumns(table.columns())
            .withPartitions(table.partitioning())
            .withConstraints(
                Stream.of(table.constraints())
                    .filter(
                        each ->
                            !(each instanceof StoredConstraint && omitted.contains(each.name())))
                    .toArray(Constraint[]::new))
            .build();
    create(parts, mode, name -> CreateTableTranslator.definition(name, info, table.properties()));
  }

  /** Returns the table that a statement replaces, if any, and checks that it can be replaced. */
  Optional<TableSchema> replacedTable(TableName name, CreateMode mode) {
    Optional<TableSchema> table =
        mode == CreateMode.REPLACE
            ? Optional.of(catalog().existingTable(name))
            : catalog().table(name).filter(existing -> mode.replaces());
    table.ifPresent(old -> foreignKeys.requireUnreferenced(old, "replace", List.of()));
    return table;
  }

  void alter(List<String> parts, Consumer<TableChanges> actions) {
    TableSchema before = catalog().existingTable(resolve(parts, Privilege.ALTER));
    TableChanges changes = new TableChanges(before);
    actions.accept(changes);
    requireSameMeaning(Optional.of(before), changes.schema());
    foreignKeys.prepare(before, changes);
    if (changes.requiresCopy()) {
      TableCopy.rebuild(this, before, changes);
    } else {
      applyInPlace(before, changes);
    }
    foreignKeys.complete(before, changes);
  }

  /** If a change fails, what was added directly before it is removed again. */
  private void applyInPlace(TableSchema before, TableChanges changes) {
    Deque<SchemaChange> undo = new ArrayDeque<>();
    try {
      for (SchemaChange change : changes.list()) {
        submit(before.tableName(), change);
        TableChanges.inverse(change).ifPresentOrElse(undo::push, undo::clear);
      }
      foreignKeys.validateRows(changes, undo);
    } catch (RuntimeException failure) {
      revert(before.tableName(), undo, failure);
      throw failure;
    }
  }

  /** Does not use the statement to wait, because the failure may be its cancellation. */
  private void revert(TableName table, Deque<SchemaChange> undo, RuntimeException failure) {
    try {
      for (SchemaChange change : undo) {
        context
            .engine()
            .client()
            .await(tables().changes().submit(table, change).thenCompose(SchemaJob::done));
      }
    } catch (RuntimeException secondary) {
      failure.addSuppressed(secondary);
      warn(
          "The failed statement was partly applied to table %s: %s"
              .formatted(table, secondary.getMessage()));
    }
  }

  /** Applies one change, and waits until all clients use the new schema. */
  void submit(TableName table, SchemaChange change) {
    try {
      await(change(tables().changes().submit(table, change)));
    } catch (InvalidRequestException rejected) {
      if (rejected.code() != ErrorCode.SCHEMA_CHANGE_FAILED) {
        throw rejected;
      }
      context.redaction().onRowsOf(table);
      SqlError error =
          change instanceof SchemaChange.AddIndex add && add.unique()
              ? SqlError.DUPLICATE_KEY
              : change instanceof SchemaChange.AddConstraint
                  ? SqlError.CHECK_VIOLATED
                  : change instanceof SchemaChange.SetNotNull ? SqlError.NULL_NOT_ALLOWED : null;
      throw error == null ? rejected : new SqlException(error, rejected.getMessage(), rejected);
    }
  }

  private void await(SchemaJob job) {
    context.onCancel(job::cancel);
    change(job.done().copy());
  }

  /** Drops tables. If one of them cannot be dropped, none is. */
  void drop(List<List<String>> names, boolean ifExists) {
    Map<TableName, TableSchema> dropped = new LinkedHashMap<>();
    for (List<String> parts : names) {
      TableName name = resolve(parts, Privilege.DROP);
      if (catalog().table(name).isPresent() || (!ifExists && catalog().view(name).isPresent())) {
        dropped.put(name, catalog().existingTable(name));
      } else {
        report(SqlError.CANNOT_DROP_TABLE.exception("Unknown table '%s'", name), ifExists);
      }
    }
    dropped
        .values()
        .forEach(table -> foreignKeys.requireUnreferenced(table, "drop", dropped.keySet()));
    dropped.keySet().forEach(name -> change(tables().dropTable(name.toString())));
    dropped.values().forEach(foreignKeys::release);
    dropped.keySet().forEach(name -> change(tables().awaitDropped(name)));
  }

  void truncate(List<String> parts) {
    TableSchema table = catalog().existingTable(resolve(parts, Privilege.DROP));
    foreignKeys.requireUnreferenced(table, "truncate", List.of());
    submit(table.tableName(), new SchemaChange.Truncate());
  }

  /** Renames tables and views in order. If one of them fails, the earlier ones are renamed back. */
  void renameAll(List<Map.Entry<List<String>, List<String>>> renames) {
    Deque<Runnable> undo = new ArrayDeque<>();
    try {
      renames.forEach(each -> undo.push(rename(each.getKey(), each.getValue())));
    } catch (RuntimeException failure) {
      try {
        undo.forEach(Runnable::run);
      } catch (RuntimeException secondary) {
        failure.addSuppressed(secondary);
        warn("The failed statement has renamed some of its tables: " + secondary.getMessage());
      }
      throw failure;
    }
  }

  /** Renames a table or a view, and returns the action that reverts this. */
  Runnable rename(List<String> fromParts, List<String> toParts) {
    // The new name may have other grants, so the user must be able to read the rows already.
    TableName from = resolve(fromParts, Privilege.ALTER, Privilege.DROP, Privilege.SELECT);
    TableName existing = resolve(toParts, Privilege.CREATE);
    TableName to = new TableName(existing.namespace(), toParts.get(toParts.size() - 1));
    if (catalog().namespace(to.namespace()).isEmpty()) {
      throw unknownNamespace(to.namespace());
    }
    move(from, to);
    return () -> move(to, from);
  }

  private void move(TableName from, TableName to) {
    if (catalog().view(from).isPresent()) {
      change(tables().views().rename(from, to, NameMatching.IGNORE_CASE));
    } else {
      TableSchema table = catalog().existingTable(from);
      if (!from.equals(to)) {
        foreignKeys.rename(
            table,
            to,
            () ->
                await(
                    change(
                        tables()
                            .renameTable(
                                from.toString(), to.toString(), NameMatching.IGNORE_CASE))));
      }
    }
  }
}
