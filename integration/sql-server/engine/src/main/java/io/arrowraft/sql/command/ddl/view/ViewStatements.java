package io.arrowraft.sql.command.ddl.view;

import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.spark.planner.ddl.ViewConditions;
import io.arrowraft.sql.catalog.metadata.ViewText;
import io.arrowraft.sql.command.ddl.apply.CreateAsSelect;
import io.arrowraft.sql.command.ddl.apply.DeclaredOptions;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.parser.tree.ddl.DdlKeywords;
import io.arrowraft.sql.parser.tree.ddl.DropViews;
import io.arrowraft.sql.parser.tree.ddl.RenameView;
import io.arrowraft.sql.parser.tree.ddl.ViewClauses;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;

/**
 * Runs the statements about views. An instance has the clauses of one {@code CREATE} or {@code
 * ALTER}.
 */
public final class ViewStatements {
  private static final String DEFAULT_SCHEMA_MODE = "COMPENSATION";

  private final ViewClauses clauses;
  private final DeclaredOptions options;
  private final Optional<String> schemaMode;

  public ViewStatements(ViewClauses clauses, DeclaredOptions options) {
    options.requireSupportedProperties();
    this.clauses = clauses;
    this.options = options;
    this.schemaMode = clauses.schemaMode().map(DdlKeywords::of);
  }

  public static void rename(SchemaExecutor schemas, RenameView statement) {
    TableName view = schemas.resolve(statement.name().parts(), Privilege.ALTER);
    existing(schemas, view);
    QualifiedName newName = statement.newName();
    schemas.rename(
        statement.name().parts(),
        newName.qualifier().isEmpty()
            ? List.of(view.namespace(), newName.last())
            : newName.parts());
  }

  public void create(SchemaExecutor schemas, List<String> parts, CreateMode mode, SqlText query) {
    schemas
        .newName(parts, mode)
        .ifPresent(
            name -> {
              ViewDefinition view =
                  define(
                      schemas,
                      name,
                      query,
                      Map.of(TableCatalog.PROP_OWNER, schemas.context().session().user().name()),
                      Optional.empty());
              if (!mode.replaces()
                  || !schemas.change(schemas.tables().views().replace(name, view))) {
                schemas.change(
                    schemas.tables().views().create(name, view, NameMatching.IGNORE_CASE));
              }
            });
  }

  public void alter(SchemaExecutor schemas, List<String> parts, Optional<SqlText> query) {
    TableName name = schemas.resolve(parts, Privilege.ALTER);
    ViewDefinition old = existing(schemas, name);
    ViewDefinition view =
        query
            .map(given -> define(schemas, name, given, old.properties(), old.schemaMode()))
            .orElseGet(
                () ->
                    new ViewDefinition(
                        old.query(),
                        old.columns(),
                        old.queryColumns(),
                        schemaMode.or(old::schemaMode),
                        old.catalog(),
                        old.namespace(),
                        old.settings(),
                        options.appliedTo(old.properties())));
    if (!schemas.change(schemas.tables().views().replace(name, view))) {
      throw SqlError.UNKNOWN_TABLE.exception("View '%s' was dropped by another session.", name);
    }
  }

  private ViewDefinition define(
      SchemaExecutor schemas,
      TableName name,
      SqlText query,
      Map<String, String> oldProperties,
      Optional<String> oldMode) {
    ViewQuery translated = ViewQuery.of(schemas, name, query);

    if (translated.plan().tables().stream().anyMatch(table -> table.tableName().isTemporary())) {
      throw SqlError.VIEW_OF_TEMPORARY_TABLE.exception(
          "View %s refers to a temporary table.", name);
    }
    List<StructField> fields = fields(name, translated.plan());
    if (clauses.security().equals(Optional.of(ViewClauses.Security.DEFINER))) {
      schemas.warn(
          "SQL SECURITY DEFINER is ignored: a view uses the privileges of the user who reads it.");
    }
    Map<String, String> settings = new TreeMap<>();
    settings.put(SQLConf.ANSI_ENABLED().key(), "true");
    // A Spark application that reads the view must not substitute its own environment.
    settings.put(SQLConf.VARIABLE_SUBSTITUTE_ENABLED().key(), "false");
    settings.put(ViewConditions.SETTING, translated.conditions().encode());
    translated.mysql().ifPresent(sql -> settings.put(ViewText.MYSQL, sql));
    return new ViewDefinition(
        translated.sql(),
        DataTypes.createStructType(fields).json(),
        translated.sparkNames(),
        schemaMode.or(() -> oldMode).or(() -> Optional.of(DEFAULT_SCHEMA_MODE)),
        Optional.empty(),
        schemas.context().session().database().stream().toList(),
        settings,
        options.appliedTo(oldProperties));
  }

  /** Returns the columns of the query, with the names and comments of {@code VIEW v (a, b)}. */
  private List<StructField> fields(TableName view, QueryPlan query) {
    List<ViewClauses.ViewColumn> listed = clauses.columns();
    if (!listed.isEmpty() && listed.size() != query.columns().size()) {
      throw SqlError.COLUMN_LIST_MISMATCH.exception(
          "View %s lists %d columns, but its query returns %d.",
          view, listed.size(), query.columns().size());
    }
    List<StructField> fields =
        CreateAsSelect.fieldsOf(query, listed.stream().map(ViewClauses.ViewColumn::name).toList());
    for (int i = 0; i < listed.size(); i++) {
      StructField field = fields.get(i);
      fields.set(i, listed.get(i).comment().map(field::withComment).orElse(field));
    }
    return fields;
  }

  private static ViewDefinition existing(SchemaExecutor schemas, TableName name) {
    return schemas
        .catalog()
        .view(name)
        .orElseThrow(() -> notAView(schemas, name, SqlError.UNKNOWN_TABLE));
  }

  private static SqlException notAView(SchemaExecutor schemas, TableName name, SqlError ifMissing) {
    return schemas.catalog().table(name).isPresent()
        ? SqlError.WRONG_OBJECT.exception(
            "'%s' is a table, but the statement requires a view.", name)
        : ifMissing.exception("Unknown view '%s'", name);
  }

  /** Drops views. If one of them cannot be dropped, none is. */
  public static void drop(SchemaExecutor schemas, DropViews statement) {
    List<TableName> views =
        statement.names().stream()
            .map(name -> schemas.resolve(name.parts(), Privilege.DROP))
            .toList();
    views.stream()
        .filter(name -> schemas.catalog().view(name).isEmpty())
        .forEach(
            name ->
                schemas.report(
                    notAView(schemas, name, SqlError.CANNOT_DROP_TABLE), statement.ifExists()));
    views.forEach(name -> schemas.change(schemas.tables().views().drop(name)));
  }
}
