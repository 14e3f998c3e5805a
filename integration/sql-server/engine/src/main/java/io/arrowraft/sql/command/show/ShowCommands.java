package io.arrowraft.sql.command.show;

import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.catalog.metadata.SystemTables;
import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.command.ShowStatement;
import io.arrowraft.sql.parser.tree.command.ShowStatement.Filter;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SqlCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Creates the command for one {@code SHOW} or {@code DESCRIBE} statement. A statement that both
 * dialects have, such as {@code SHOW TABLES}, returns the columns of the session's dialect.
 */
public final class ShowCommands implements ShowStatement.Visitor<SqlCommand> {
  private final List<SqlValue> arguments;
  private final ClientSession session;
  private final PlannedStatements planned;

  public ShowCommands(List<SqlValue> arguments, ClientSession session, PlannedStatements planned) {
    this.arguments = arguments;
    this.session = session;
    this.planned = planned;
  }

  @Override
  public SqlCommand visitServerObjects(ShowStatement.ServerObjects statement) {
    Listing listing =
        switch (statement.kind()) {
          case DATABASES -> isSparkDialect() ? Listing.SPARK_NAMESPACES : Listing.DATABASES;
          case SESSION_VARIABLES -> Listing.SESSION_VARIABLES;
          case GLOBAL_VARIABLES -> Listing.GLOBAL_VARIABLES;
          case STATUS -> Listing.STATUS;
          case PLUGINS -> Listing.PLUGINS;
          case ENGINES -> Listing.ENGINES;
          case COLLATIONS -> Listing.COLLATIONS;
          case CHARACTER_SETS -> Listing.CHARACTER_SETS;
          case FUNCTIONS, PROCEDURES -> Listing.ROUTINES;
        };
    return list(listing, catalog -> Listing.Scope.SERVER, statement.filter());
  }

  @Override
  public SqlCommand visitDatabaseObjects(ShowStatement.DatabaseObjects statement) {
    Listing listing =
        switch (statement.kind()) {
          case TABLES -> isSparkDialect() ? Listing.SPARK_TABLES : Listing.TABLES;
          case FULL_TABLES -> Listing.FULL_TABLES;
          case OPEN_TABLES -> Listing.OPEN_TABLES;
          case TABLE_STATUS -> Listing.TABLE_STATUS;
          case VIEWS -> Listing.VIEWS;
          case TRIGGERS -> Listing.TRIGGERS;
          case EVENTS -> Listing.EVENTS;
        };
    if (listing == Listing.OPEN_TABLES) {
      // As in MySQL, it requires neither a current database nor an existing one.
      return list(listing, catalog -> Listing.Scope.SERVER, statement.filter());
    }
    return list(
        listing,
        catalog -> Listing.Scope.ofDatabase(catalog.visibleNamespace(statement.database())),
        statement.filter());
  }

  @Override
  public SqlCommand visitTableObjects(ShowStatement.TableObjects statement) {
    Listing listing =
        switch (statement.kind()) {
          case COLUMNS -> isSparkDialect() ? Listing.SPARK_COLUMNS : Listing.COLUMNS;
          case FULL_COLUMNS -> Listing.FULL_COLUMNS;
          case INDEXES -> Listing.INDEXES;
        };
    return listInTable(listing, statement.table(), statement.filter());
  }

  @Override
  public SqlCommand visitReport(ShowStatement.Report statement) {
    return SystemTables.report(statement.kind())::result;
  }

  @Override
  public SqlCommand visitTableDefinition(ShowStatement.TableDefinition statement) {
    return definition(
        reports ->
            reports.showCreate(
                statement.table().parts(), /* requiresView= */ false, session.dialect()));
  }

  @Override
  public SqlCommand visitViewDefinition(ShowStatement.ViewDefinition statement) {
    return definition(
        reports ->
            reports.showCreate(
                statement.view().parts(), /* requiresView= */ true, session.dialect()));
  }

  @Override
  public SqlCommand visitDatabaseDefinition(ShowStatement.DatabaseDefinition statement) {
    return definition(
        reports -> reports.showCreateDatabase(statement.database(), statement.ifNotExists()));
  }

  @Override
  public SqlCommand visitTableProperties(ShowStatement.TableProperties statement) {
    return definition(reports -> reports.properties(statement.table().parts(), statement.key()));
  }

  @Override
  public SqlCommand visitDescribeTable(ShowStatement.DescribeTable statement) {
    return isSparkDialect()
        ? definition(reports -> reports.describe(statement.table().parts()))
        : listInTable(
            Listing.COLUMNS, statement.table(), statement.columnPattern().map(Filter.Like::new));
  }

  @Override
  public SqlCommand visitDescribeDatabase(ShowStatement.DescribeDatabase statement) {
    return definition(reports -> reports.describeNamespace(statement.database()));
  }

  @Override
  public SqlCommand visitConditions(ShowStatement.Conditions statement) {
    return context -> new ConditionListings(session).list(statement);
  }

  @Override
  public SqlCommand visitConditionCount(ShowStatement.ConditionCount statement) {
    return context -> new ConditionListings(session).count(statement);
  }

  private SqlCommand listInTable(Listing listing, QualifiedName table, Optional<Filter> filter) {
    return list(
        listing, catalog -> Listing.Scope.ofTable(catalog.visibleRelation(table.parts())), filter);
  }

  /** The scope is resolved when the command runs, because that reads the catalog. */
  private SqlCommand list(
      Listing listing, Function<DefinitionReports, Listing.Scope> scope, Optional<Filter> filter) {
    return withSparkSettings(
        context -> {
          SqlText query =
              listing.query(scope.apply(new DefinitionReports(context)), filter, session);
          return planned.execute(query, arguments, context);
        });
  }

  private static SqlCommand definition(Function<DefinitionReports, QueryResult> report) {
    return withSparkSettings(context -> report.apply(new DefinitionReports(context)));
  }

  private static SqlCommand withSparkSettings(SqlCommand command) {
    return context -> SessionlessSpark.withSettingsOf(context, () -> command.execute(context));
  }

  private boolean isSparkDialect() {
    return session.dialect() == Dialect.SPARK;
  }
}
