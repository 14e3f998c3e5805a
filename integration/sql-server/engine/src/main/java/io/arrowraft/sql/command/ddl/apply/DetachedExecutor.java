package io.arrowraft.sql.command.ddl.apply;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.execute.route.QueryRouter;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.prepare.SqlPlanner;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Applies a statement to a schema in memory. Every operation on the catalog starts by resolving a
 * name or planning a query, which this executor rejects.
 */
public final class DetachedExecutor extends SchemaExecutor {
  private final TableName name;
  private final List<String> warnings = new ArrayList<>();
  private Optional<TableSchema> schema;
  private boolean rewritesRows;

  public DetachedExecutor(
      StatementContext context,
      SqlPlanner planner,
      QueryRouter queries,
      TableName name,
      Optional<TableSchema> before) {
    super(context, planner, queries);
    this.name = name;
    this.schema = before;
  }

  public DdlEffect effect() {
    return new DdlEffect(
        schema.orElseThrow(DetachedExecutor::needsCatalog), rewritesRows, List.copyOf(warnings));
  }

  @Override
  public void create(
      List<String> parts, CreateMode mode, Function<TableName, TableDefinition> define) {
    schema = Optional.of(define.apply(name).toSchema(1));
  }

  @Override
  public void alter(List<String> parts, Consumer<TableChanges> actions) {
    TableChanges changes = new TableChanges(schema.orElseThrow(DetachedExecutor::needsCatalog));
    actions.accept(changes);
    rewritesRows = changes.requiresCopy();
    schema = Optional.of(SchemaStep.settled(changes.schema(), changes.schema().tableId(), name));
  }

  @Override
  public TableName requireRenamable(List<String> fromParts, List<String> toParts) {
    return name;
  }

  @Override
  public Runnable rename(List<String> fromParts, List<String> toParts) {
    return () -> {};
  }

  @Override
  public void warn(String message) {
    warnings.add(message);
  }

  @Override
  public TableName resolve(List<String> parts, Privilege... privileges) {
    throw needsCatalog();
  }

  @Override
  public Optional<TableName> newName(List<String> parts, CreateMode mode) {
    throw needsCatalog();
  }

  @Override
  public BoundStatement plan(SqlText query) {
    throw needsCatalog();
  }

  private static SqlException needsCatalog() {
    return UnsupportedDdl.feature("A statement that reads rows or other tables");
  }
}
