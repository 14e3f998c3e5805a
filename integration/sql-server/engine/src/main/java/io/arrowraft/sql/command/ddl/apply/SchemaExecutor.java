package io.arrowraft.sql.command.ddl.apply;

import io.arrowraft.catalog.Tables;
import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.catalog.change.SchemaChangeException;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.bind.mysql.MySqlPlanner;
import io.arrowraft.sql.catalog.metadata.CatalogReader;
import io.arrowraft.sql.catalog.metadata.InformationSchema;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.execute.route.QueryRouter;
import io.arrowraft.sql.execute.route.WideRows;
import io.arrowraft.sql.execute.write.WriteExecutor;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.parser.tree.ddl.RenameTables;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.ParameterSlot;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.SessionQuery;
import io.arrowraft.sql.prepare.SqlPlanner;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.internal.SQLConf;

/**
 * Runs the table operations of one statement, whichever syntax it has: resolves names and checks
 * privileges.
 */
public sealed class SchemaExecutor permits DetachedExecutor {
  private final StatementContext context;
  private final SqlPlanner planner;
  private final QueryRouter queries;
  private CatalogReader catalog;
  private boolean temporary;

  public SchemaExecutor(StatementContext context, SqlPlanner planner, QueryRouter queries) {
    this.context = context;
    this.planner = planner;
    this.queries = queries;
  }

  public StatementContext context() {
    return context;
  }

  /** Makes the statement create and drop only temporary tables. */
  void useTemporaryTables() {
    temporary = true;
  }

  boolean usesTemporaryTables() {
    return temporary;
  }

  /** Runs DML in the session's transaction. */
  UpdateResult write(SqlText sql) {
    return new WriteExecutor(queries).execute(planner.plan(sql, List.of(), context), context);
  }

  public Tables tables() {
    return context
        .engine()
        .client()
        .tables()
        .checkingForeignKeys(context.session().checksForeignKeys());
  }

  public ZoneId timeZone() {
    return context.session().timeZone();
  }

  /** Returns the catalog, as of some time after the last {@link #change}. */
  public CatalogReader catalog() {
    if (catalog == null) {
      catalog = new CatalogReader(context);
    }
    return catalog;
  }

  /** Waits for an operation that changes the catalog. */
  public <T> T change(CompletableFuture<? extends T> operation) {
    catalog = null;
    return context.await(operation);
  }

  public void warn(String message) {
    context.session().warn(SqlError.UNSUPPORTED, message);
  }

  /** Plans a query, which checks the privileges for it. */
  public BoundStatement plan(SqlText query) {
    BoundStatement bound = planner.plan(requireQuery(query), List.of(), context);
    if (bound.plan() instanceof SessionQuery) {
      throw UnsupportedDdl.feature("INTO or SQL_CALC_FOUND_ROWS in a definition");
    }
    return bound;
  }

  /** Plans the query of a view in MySQL's dialect, and records the columns of its stars. */
  public QueryPlan planView(SqlText query, Map<Query.Star, String> stars) {
    return planner.planAsWritten(requireQuery(query), MySqlPlanner.recording(stars), context);
  }

  /** Like {@link #plan}, but in the dialect of the text and with constant literals. */
  public QueryPlan planAsWritten(SqlText query) {
    return planner.planAsWritten(requireQuery(query), context);
  }

  /** Computes an expression of MySQL's dialect whose value must always be the same. */
  public SqlValue evaluate(Expr constant) {
    return evaluate(constant, UnaryOperator.identity());
  }

  /** Like {@link #evaluate(Expr)}, but first converts the bound expression. */
  public SqlValue evaluate(Expr constant, UnaryOperator<Expression> conversion) {
    QueryPlan plan =
        planner.planAsWritten(
            SqlText.parse(""), MySqlPlanner.selecting(constant, conversion), context);
    if (!plan.resolved().deterministic()
        || PlanTrees.expressions(plan.optimized()).stream()
            .anyMatch(ParameterSlot.class::isInstance)) {
      throw UnsupportedDdl.expression("a function that depends on chance, the time or the session");
    }
    var type = plan.columns().get(0).type();
    try (RowStream rows = queries.execute(plan, new Object[0], context)) {
      InternalRow row = rows.next();
      return new SqlValue(row.isNullAt(0) ? null : InternalRow.copyValue(row.get(0, type)), type);
    }
  }

  /** Runs an action that binds expressions of MySQL's dialect in a time zone. */
  public <T> T withPlanning(ZoneId zone, Function<Planning, T> action) {
    return planner.withPlanning(SqlText.parse(""), zone, context, action);
  }

  private static SqlText requireQuery(SqlText text) {
    if (text.needsTransaction()) {
      throw SqlError.SYNTAX.exception("Expected a query without locks, but found: %s", text);
    }
    return text;
  }

  public RowStream execute(BoundStatement query) {
    QueryPlan plan = (QueryPlan) query.plan();
    return WideRows.narrowed(plan.columns(), queries.execute(plan, query.parameters(), context));
  }

  /** Makes a call that scans a table, and that the statement's cancellation interrupts. */
  public <T> T compute(Supplier<T> call) {
    return queries.compute(call, context);
  }

  /** Runs a command on Spark without any check. */
  public StatementResult executeOnSpark(LogicalPlan command) {
    // Settings that are bound to this thread would hide those of the Spark session.
    return SQLConf.withExistingConf(null, () -> queries.executeOnSpark(command, context));
  }

  /** Returns the stored name of a table or view, on which the user must have some privileges. */
  public TableName resolve(List<String> parts, Privilege... privileges) {
    TableName name = catalog().resolve(parts);
    for (Privilege privilege : privileges) {
      context.session().user().require(privilege, name.namespace(), name.name());
    }
    return name;
  }

  /** Returns the name for a new table or view, or empty if the statement must do nothing. */
  public Optional<TableName> newName(List<String> parts, CreateMode mode) {
    TableName name = catalog().resolvePermanent(parts);
    context.session().user().require(Privilege.CREATE, name.namespace(), name.name());
    if (mode.replaces()) {
      context.session().user().require(Privilege.DROP, name.namespace(), name.name());
    }
    if (catalog().namespace(name.namespace()).isEmpty()) {
      // As in Spark, its dialect creates a missing namespace.
      if (context.session().dialect() == Dialect.MYSQL
          || InformationSchema.isNamed(name.namespace())) {
        throw unknownNamespace(name.namespace());
      }
      context.session().user().require(Privilege.CREATE, name.namespace(), null);
    }
    if (temporary
        ? context.session().temporaryTables().resolve(name).isTemporary()
        : !mode.replaces()
            && (catalog().table(name).isPresent() || catalog().view(name).isPresent())) {
      reportExisting(name, mode);
      return Optional.empty();
    }
    return Optional.of(
        temporary ? new TableName(name.namespace(), parts.get(parts.size() - 1)) : name);
  }

  /** Fails, or only warns if the statement has {@code IF NOT EXISTS}. */
  void reportExisting(TableName name, CreateMode mode) {
    report(
        SqlError.TABLE_EXISTS.exception("Table '%s' already exists", name),
        mode == CreateMode.IF_NOT_EXISTS);
  }

  /** Throws an error, or turns it into a note if it is {@code tolerated}. */
  public void report(SqlException error, boolean tolerated) {
    if (!tolerated) {
      throw error;
    }
    context.session().note(error.error(), error.getMessage());
  }

  public static SqlException unknownNamespace(String name) {
    return SqlError.UNKNOWN_DATABASE.exception("Unknown database '%s'", name);
  }

  /** Creates or replaces a table without rows. */
  public void create(
      List<String> parts, CreateMode mode, Function<TableName, TableDefinition> define) {
    newName(parts, mode)
        .map(define)
        .ifPresent(
            table -> {
              if (temporary) {
                TemporaryStatements.create(this, table);
              } else if (replacedTable(table.name(), mode).isPresent()) {
                submit(table.name(), new SchemaChange.Replace(table.toSchema(1)));
              } else if (!change(tables().createTableIfAbsent(table, NameMatching.IGNORE_CASE))) {
                reportExisting(table.name(), mode);
              }
            });
  }

  /** Creates an empty copy of a table. As in MySQL, it has no enforced foreign keys. */
  public void createLike(List<String> parts, CreateMode mode, List<String> sourceParts) {
    TableSchema source = catalog().existingTable(resolve(sourceParts, Privilege.SELECT));
    create(
        parts,
        mode,
        name -> {
          TableDefinition copy =
              TableChanges.definitionOf(SchemaStep.restarted(SchemaStep.settled(source, 1, name)));
          return context.session().dialect() == Dialect.MYSQL
              ? CopyingChanges.withOwnCheckNames(copy)
              : copy;
        });
  }

  /** Returns the table that a statement replaces, if any. */
  Optional<TableSchema> replacedTable(TableName name, CreateMode mode) {
    return mode == CreateMode.REPLACE
        ? Optional.of(catalog().existingTable(name))
        : catalog().table(name).filter(existing -> mode.replaces());
  }

  public void alter(List<String> parts, Consumer<TableChanges> actions) {
    TableSchema before = catalog().existingTable(resolve(parts, Privilege.ALTER));
    TableChanges changes = new TableChanges(before);
    actions.accept(changes);

    if (changes.requiresCopy()) {
      TableCopy.rebuild(this, before, changes);
    } else {
      changes.list().forEach(change -> submit(before.tableName(), change));
    }
  }

  /** Applies a change, and waits until all clients use the new schema. */
  void submit(TableName table, SchemaChange change) {
    try {
      await(change(tables().changes().submit(table, change)));
    } catch (InvalidRequestException rejected) {
      if (rejected.getCause() instanceof SchemaChangeException reason && reason.namesRows()) {
        context.redaction().onRowsOf(table);
      }
      throw rejected;
    }
  }

  private void await(SchemaJob job) {
    context.onCancel(job::cancel);
    change(job.done().copy());
  }

  /** Drops tables. If one of them cannot be dropped, none is. */
  public void drop(List<List<String>> names, boolean ifExists) {
    Set<TableName> dropped = new LinkedHashSet<>();
    Set<TableName> ofSession = new LinkedHashSet<>();
    for (List<String> parts : names) {
      TableName name = temporary ? resolve(parts) : resolve(parts, Privilege.DROP);
      if (name.isTemporary()) {
        ofSession.add(name);
      } else if (!temporary
          && (catalog().table(name).isPresent()
              || (!ifExists && catalog().view(name).isPresent()))) {
        dropped.add(catalog().existingTable(name).tableName());
      } else {
        report(SqlError.CANNOT_DROP_TABLE.exception("Unknown table '%s'", name), ifExists);
      }
    }
    change(tables().dropTables(List.copyOf(dropped)));
    ofSession.forEach(context.session().temporaryTables()::drop);
    dropped.forEach(name -> change(tables().awaitDropped(name)));
  }

  public void truncate(List<String> parts) {
    TableSchema table = catalog().existingTable(resolve(parts, Privilege.DROP));

    submit(table.tableName(), new SchemaChange.Truncate());
  }

  /** Renames tables and views in order. If one of them fails, the earlier ones are renamed back. */
  public void renameAll(List<RenameTables.Step> renames) {
    Deque<Runnable> undo = new ArrayDeque<>();
    try {
      renames.forEach(each -> undo.push(rename(each.from().parts(), each.to().parts())));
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
  public Runnable rename(List<String> fromParts, List<String> toParts) {
    TableName to = requireRenamable(fromParts, toParts);
    TableName from = resolve(fromParts, Privilege.ALTER);
    move(from, to);
    return () -> move(to, from);
  }

  /** Returns the new name, or fails if {@link #rename} would. */
  public TableName requireRenamable(List<String> fromParts, List<String> toParts) {
    // The new name may have other grants, so the user must be able to read the rows already.
    TableName from = resolve(fromParts, Privilege.ALTER, Privilege.DROP, Privilege.SELECT);
    if (from.isTemporary()) {
      throw UnsupportedDdl.feature("Renaming a temporary table");
    }
    TableName existing = resolve(toParts, Privilege.CREATE);
    if (catalog().namespace(existing.namespace()).isEmpty()) {
      throw unknownNamespace(existing.namespace());
    }
    if (!existing.equals(from)
        && (catalog().table(existing).isPresent() || catalog().view(existing).isPresent())) {
      reportExisting(existing, CreateMode.CREATE);
    }
    return new TableName(existing.namespace(), toParts.get(toParts.size() - 1));
  }

  private void move(TableName from, TableName to) {
    if (catalog().view(from).isPresent()) {
      change(tables().views().rename(from, to, NameMatching.IGNORE_CASE));
    } else {
      TableSchema table = catalog().existingTable(from);
      if (!from.equals(to)) {
        await(
            change(
                tables()
                    .alter()
                    .renameTable(
                        table.tableName().toString(), to.toString(), NameMatching.IGNORE_CASE)));
      }
    }
  }
}
