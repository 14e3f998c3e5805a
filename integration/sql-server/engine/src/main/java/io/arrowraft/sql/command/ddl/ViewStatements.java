package io.arrowraft.sql.command.ddl;

import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.spark.planner.ddl.ViewConditions;
import io.arrowraft.sql.catalog.metadata.ViewText;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;

/** Parses the statements about views, with the clauses of both syntaxes. */
final class ViewStatements {
  private static final String DEFAULT_SCHEMA_MODE = "COMPENSATION";

  private final SqlText text;
  private final TokenCursor tokens;
  private final List<String> columnNames = new ArrayList<>();
  private final List<Optional<String>> columnComments = new ArrayList<>();
  private final Map<String, Optional<String>> properties = new TreeMap<>();
  private Optional<String> schemaMode = Optional.empty();
  private boolean asDefiner;
  private boolean inSparkDialect;

  /** The cursor is located after {@code CREATE [OR REPLACE]} or {@code ALTER}. */
  ViewStatements(SqlText text, TokenCursor tokens) {
    this.text = text;
    this.tokens = tokens;
  }

  static boolean startsAt(TokenCursor tokens) {
    return Set.of("VIEW", "ALGORITHM", "DEFINER", "SQL").contains(tokens.peek().keyword());
  }

  SchemaStatement parse() {
    // The algorithm is only a hint, and the definer matters only for SQL SECURITY DEFINER.
    tokens.until("SQL", "VIEW", "TRIGGER", "PROCEDURE", "FUNCTION", "EVENT");
    asDefiner =
        tokens.accept("SQL", "SECURITY")
            && tokens.expectAny("DEFINER", "INVOKER").equals("DEFINER");
    if (!tokens.accept("VIEW")) {
      throw DdlCommands.unsupported("CREATE " + tokens.next().keyword());
    }
    boolean alters = text.keyword(0).equals("ALTER");
    boolean orReplace = text.keyword(1).equals("OR");
    boolean ifNotExists = !alters && !orReplace && tokens.accept("IF", "NOT", "EXISTS");
    List<String> name = tokens.qualifiedName();
    if (alters && tokens.accept("RENAME", "TO")) {
      List<String> to = tokens.qualifiedName();
      tokens.expectEnd();
      return SchemaStatement.of(
          schemas -> {
            TableName from = schemas.resolve(name, Privilege.ALTER);
            existing(schemas, from);
            schemas.rename(name, to.size() == 1 ? List.of(from.namespace(), to.get(0)) : to);
          });
    }
    clauses();
    Optional<SqlText> query = alters && tokens.atEnd() ? Optional.empty() : Optional.of(query());
    CreateMode mode = orReplace ? CreateMode.CREATE_OR_REPLACE : CreateMode.creating(ifNotExists);
    return SchemaStatement.of(
        alters
            ? schemas -> alter(schemas, name, query)
            : schemas -> create(schemas, name, mode, query.orElseThrow()));
  }

  private void clauses() {
    if (tokens.accept("(")) {
      do {
        columnNames.add(tokens.identifier());
        columnComments.add(
            tokens.accept("COMMENT") ? Optional.of(tokens.string()) : Optional.empty());
      } while (tokens.accept(","));
      tokens.expect(")");
    }
    while (!tokens.atEnd() && !tokens.at("AS")) {
      if (tokens.accept("COMMENT")) {
        properties.put(TableSchema.COMMENT, Optional.of(tokens.string()));
      } else if (tokens.accept("LANGUAGE", "SPARK")) {
        inSparkDialect = true;
      } else if (tokens.accept("WITH", "SCHEMA")) {
        schemaMode =
            Optional.of(
                tokens.accept("TYPE", "EVOLUTION")
                    ? "TYPE EVOLUTION"
                    : tokens.expectAny("BINDING", DEFAULT_SCHEMA_MODE, "EVOLUTION"));
      } else {
        boolean unset = tokens.acceptAny("SET", "UNSET").equals("UNSET");
        tokens.expect("TBLPROPERTIES");
        tokens.accept("IF", "EXISTS");
        properties.putAll(NamespaceStatements.properties(tokens, unset));
      }
    }
  }

  private SqlText query() {
    tokens.expect("AS");
    int end = text.tokens().size();
    // WITH CHECK OPTION restricts writes, which no view accepts.
    if (text.token(end - 2).is("CHECK") && text.token(end - 1).is("OPTION")) {
      end -= text.token(end - 3).is("WITH") ? 3 : 4;
    }
    return text.range(tokens.position(), end).in(inSparkDialect ? Dialect.SPARK : text.dialect());
  }

  private void create(SchemaExecutor schemas, List<String> parts, CreateMode mode, SqlText query) {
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

  private void alter(SchemaExecutor schemas, List<String> parts, Optional<SqlText> query) {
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
                        edited(old.properties())));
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
    List<ResultColumn> columns = translated.plan().columns();
    if (!columnNames.isEmpty() && columnNames.size() != columns.size()) {
      throw SqlError.COLUMN_LIST_MISMATCH.exception(
          "View %s lists %d columns, but its query returns %d.",
          name, columnNames.size(), columns.size());
    }
    if (translated.plan().tables().stream().anyMatch(table -> table.tableName().isTemporary())) {
      throw SqlError.VIEW_OF_TEMPORARY_TABLE.exception(
          "View %s refers to a temporary table.", name);
    }
    List<StructField> fields = CreateAsSelect.fieldsOf(translated.plan(), columnNames);
    for (int i = 0; i < columnComments.size(); i++) {
      fields.set(i, columnComments.get(i).map(fields.get(i)::withComment).orElse(fields.get(i)));
    }
    if (asDefiner) {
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
        edited(oldProperties));
  }

  private Map<String, String> edited(Map<String, String> old) {
    Map<String, String> result = new TreeMap<>(old);
    properties.forEach(
        (name, value) -> result.compute(name, (key, previous) -> value.orElse(null)));
    return result;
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
  static void drop(SchemaExecutor schemas, List<List<String>> names, boolean ifExists) {
    List<TableName> views =
        names.stream().map(parts -> schemas.resolve(parts, Privilege.DROP)).toList();
    views.stream()
        .filter(name -> schemas.catalog().view(name).isEmpty())
        .forEach(
            name -> schemas.report(notAView(schemas, name, SqlError.CANNOT_DROP_TABLE), ifExists));
    views.forEach(name -> schemas.change(schemas.tables().views().drop(name)));
  }
}
