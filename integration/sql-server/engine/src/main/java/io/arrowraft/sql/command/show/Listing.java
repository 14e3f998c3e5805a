package io.arrowraft.sql.command.show;

import io.arrowraft.sql.catalog.metadata.InformationSchema;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.metadata.SystemTables;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.tree.command.ShowStatement.Filter;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.table.TableName;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The {@code SHOW} statements that list objects, as queries on the {@link SystemTables}. */
enum Listing {
  DATABASES("SCHEMATA", "SCHEMA_NAME", "SCHEMA_NAME %s"),
  SPARK_NAMESPACES("SCHEMATA", "SCHEMA_NAME", "SCHEMA_NAME namespace"),
  TABLES("TABLES", "TABLE_NAME", "TABLE_NAME %s"),
  FULL_TABLES("TABLES", "TABLE_NAME", "TABLE_NAME %s, TABLE_TYPE Table_type"),
  SPARK_TABLES(
      "TABLES", "TABLE_NAME", "TABLE_SCHEMA namespace, TABLE_NAME tableName, FALSE isTemporary"),
  VIEWS("VIEWS", "TABLE_NAME", "TABLE_SCHEMA namespace, TABLE_NAME viewName, FALSE isTemporary"),
  /** The server does not open tables, so it lists none. */
  OPEN_TABLES(
      "TABLES",
      "TABLE_NAME",
      "TABLE_SCHEMA `Database`, TABLE_NAME `Table`, 0 In_use, 0 Name_locked"),
  TABLE_STATUS(
      "TABLES",
      "TABLE_NAME",
      "TABLE_NAME `Name`, Engine, Version, Row_format, TABLE_ROWS `Rows`, Avg_row_length, Data_length, Max_data_length, Index_length, Data_free, Auto_increment, Create_time, Update_time, Check_time, TABLE_COLLATION `Collation`, Checksum, Create_options, TABLE_COMMENT `Comment`"),
  COLUMNS(
      "COLUMNS",
      "COLUMN_NAME",
      "COLUMN_NAME `Field`, COLUMN_TYPE `Type`, IS_NULLABLE `Null`, COLUMN_KEY `Key`, COLUMN_DEFAULT `Default`, EXTRA `Extra`"),
  FULL_COLUMNS(
      "COLUMNS",
      "COLUMN_NAME",
      "COLUMN_NAME `Field`, COLUMN_TYPE `Type`, COLLATION_NAME `Collation`, IS_NULLABLE `Null`, COLUMN_KEY `Key`, COLUMN_DEFAULT `Default`, EXTRA `Extra`, PRIVILEGES `Privileges`, COLUMN_COMMENT `Comment`"),
  SPARK_COLUMNS("COLUMNS", "COLUMN_NAME", "COLUMN_NAME col_name"),
  INDEXES(
      "STATISTICS",
      "INDEX_NAME",
      "TABLE_NAME `Table`, Non_unique, INDEX_NAME Key_name, Seq_in_index, Column_name, `Collation`, Cardinality, Sub_part, Packed, NULLABLE `Null`, Index_type, `Comment`, Index_comment, IS_VISIBLE Visible, Expression"),
  PLUGINS(
      "PLUGINS",
      "PLUGIN_NAME",
      "PLUGIN_NAME `Name`, PLUGIN_STATUS `Status`, PLUGIN_TYPE `Type`, PLUGIN_LIBRARY `Library`, PLUGIN_LICENSE License"),
  GLOBAL_VARIABLES("global_variables"),
  SESSION_VARIABLES("session_variables"),
  STATUS("global_status"),
  ENGINES("ENGINES", "ENGINE", "Engine, Support, `Comment`, Transactions, XA, Savepoints"),
  COLLATIONS(
      "COLLATIONS",
      "COLLATION_NAME",
      "COLLATION_NAME `Collation`, CHARACTER_SET_NAME `Charset`, Id, IS_DEFAULT `Default`, IS_COMPILED Compiled, Sortlen, Pad_attribute"),
  CHARACTER_SETS(
      "CHARACTER_SETS",
      "CHARACTER_SET_NAME",
      "CHARACTER_SET_NAME `Charset`, Description, DEFAULT_COLLATE_NAME `Default collation`, Maxlen"),
  ROUTINES(
      "ROUTINES",
      "ROUTINE_NAME",
      "ROUTINE_SCHEMA Db, ROUTINE_NAME `Name`, ROUTINE_TYPE `Type`, EXTERNAL_LANGUAGE `Language`, `Definer`, LAST_ALTERED Modified, Created, Security_type, ROUTINE_COMMENT `Comment`, character_set_client, collation_connection, DATABASE_COLLATION `Database Collation`"),
  TRIGGERS(
      "TRIGGERS",
      "EVENT_OBJECT_TABLE",
      "TRIGGER_NAME `Trigger`, EVENT_MANIPULATION Event, EVENT_OBJECT_TABLE `Table`, ACTION_STATEMENT Statement, ACTION_TIMING Timing, Created, sql_mode, `Definer`, character_set_client, collation_connection, DATABASE_COLLATION `Database Collation`"),
  EVENTS(
      "EVENTS",
      "EVENT_NAME",
      "EVENT_SCHEMA Db, EVENT_NAME `Name`, `Definer`, TIME_ZONE `Time zone`, EVENT_TYPE `Type`, EXECUTE_AT `Execute at`, INTERVAL_VALUE `Interval value`, INTERVAL_FIELD `Interval field`, Starts, Ends, Status, Originator, character_set_client, collation_connection, DATABASE_COLLATION `Database Collation`");

  /** The database or table whose objects are listed, with the catalog's spelling. */
  record Scope(Optional<String> database, Optional<String> table) {
    static final Scope SERVER = new Scope(Optional.empty(), Optional.empty());

    static Scope ofDatabase(String name) {
      return new Scope(Optional.of(name), Optional.empty());
    }

    static Scope ofTable(TableName name) {
      return new Scope(Optional.of(name.namespace()), Optional.of(name.name()));
    }
  }

  private final String namespace;
  private final String relation;
  private final String nameColumn;
  private final String columns;

  /** Creates a listing of variables. */
  Listing(String relation) {
    this(
        SystemTables.PERFORMANCE_SCHEMA,
        relation,
        "VARIABLE_NAME",
        "Variable_name, VARIABLE_VALUE `Value`");
  }

  /**
   * Creates a listing from {@code information_schema}.
   *
   * @param nameColumn the column that a {@code LIKE} clause tests
   * @param columns the select list, in which {@code %s} stands for a label such as {@code
   *     Tables_in_shop}
   */
  Listing(String relation, String nameColumn, String columns) {
    this(InformationSchema.NAME, relation, nameColumn, columns);
  }

  Listing(String namespace, String relation, String nameColumn, String columns) {
    this.namespace = namespace;
    this.relation = relation;
    this.nameColumn = nameColumn;
    // Without an alias, a column would be labeled in upper case.
    this.columns = columns.replaceAll("(^|, )([\\w`]+)(?=,|$)", "$1$2 AS $2");
  }

  /**
   * Returns the query. It is text, so that its plan is cached, and so that it can contain a {@code
   * WHERE} clause of either dialect. Each relation returns its rows in the order in which they are
   * shown.
   */
  SqlText query(Scope scope, Optional<Filter> filter, SessionState session) {
    Optional<String> pattern =
        filter.orElse(null) instanceof Filter.Like like
            ? Optional.of(like.pattern())
            : Optional.empty();
    String resultCondition =
        filter.orElse(null) instanceof Filter.Where where
            ? where.condition().text().standardForm()
            : "TRUE";
    String sql =
        "SELECT * FROM (SELECT %s FROM %s.`%s` WHERE %s) listing WHERE ((%s))"
            .formatted(
                columns.replace("%s", nameLabel(scope, pattern)),
                namespace,
                relation,
                objectCondition(scope, pattern, session.dialect()),
                resultCondition);
    return SqlText.parse(sql, session.dialect(), operatorOptions(session));
  }

  /** Returns a label such as {@code Tables_in_shop (order%)}. */
  private String nameLabel(Scope scope, Optional<String> pattern) {
    String subject = this == DATABASES ? "Database" : "Tables_in_" + scope.database().orElse("");
    return SqlQuoting.identifier(subject + pattern.map(text -> " (" + text + ")").orElse(""));
  }

  private String objectCondition(Scope scope, Optional<String> pattern, Dialect dialect) {
    StringJoiner conditions = new StringJoiner(" AND ").add(this == OPEN_TABLES ? "FALSE" : "TRUE");
    // The relations of triggers and events are empty, and lack these columns.
    if (this != TRIGGERS && this != EVENTS) {
      scope
          .database()
          .ifPresent(name -> conditions.add("TABLE_SCHEMA = " + SqlQuoting.string(name)));
      scope.table().ifPresent(name -> conditions.add("TABLE_NAME = " + SqlQuoting.string(name)));
    }
    pattern.ifPresent(text -> conditions.add(nameMatches(text, dialect)));
    return conditions.toString();
  }

  /** In Spark's patterns, {@code *} matches any characters and {@code |} separates patterns. */
  private String nameMatches(String pattern, Dialect dialect) {
    String name = "lower(" + nameColumn + ")";
    return dialect == Dialect.MYSQL
        ? name + " LIKE lower(" + SqlQuoting.string(pattern) + ")"
        : name
            + " RLIKE "
            + SqlQuoting.string("(?i)^(" + pattern.strip().replace("*", ".*") + ")$");
  }

  /** The query has the standard form of strings and names, but the operators of the client. */
  private static Set<SyntaxOption> operatorOptions(SessionState session) {
    return session.syntax().stream()
        .filter(
            option ->
                option == SyntaxOption.PIPES_AS_CONCAT
                    || option == SyntaxOption.HIGH_NOT_PRECEDENCE)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
