package io.arrowraft.sql.command.show;

import io.arrowraft.sql.catalog.metadata.InformationSchema;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.metadata.SystemTables;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.session.SessionState;
import java.util.List;
import java.util.Optional;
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

  /**
   * The last clause of a statement.
   *
   * @param pattern an operator and its right operand, which test the name of each object
   * @param suffix ends the label of a list of names
   * @param condition refers to the result columns
   */
  record Filter(Optional<String> pattern, String suffix, Optional<String> condition) {
    static final Filter NONE = new Filter(Optional.empty(), "", Optional.empty());

    static Filter parse(TokenCursor tokens, Dialect dialect) {
      if (tokens.accept("WHERE")) {
        return new Filter(Optional.empty(), "", Optional.of(SqlText.join(tokens.until())));
      }
      return tokens.accept("LIKE") || !tokens.atEnd() ? like(tokens.string(), dialect) : NONE;
    }

    /** In Spark's patterns, {@code *} matches any characters and {@code |} separates patterns. */
    static Filter like(String pattern, Dialect dialect) {
      String test =
          dialect == Dialect.MYSQL
              ? "LIKE lower(" + SqlQuoting.string(pattern) + ")"
              : "RLIKE " + SqlQuoting.string("(?i)^(" + pattern.strip().replace("*", ".*") + ")$");
      return new Filter(Optional.of(test), " (" + pattern + ")", Optional.empty());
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
   * Returns the query for the objects in {@code scope}: nothing, a namespace, or it and a table.
   */
  SqlText query(List<String> scope, Filter filter, SessionState session) {
    StringJoiner conditions = new StringJoiner(" AND ").add(this == OPEN_TABLES ? "FALSE" : "TRUE");
    List<String> scopeColumns =
        this == TRIGGERS || this == EVENTS ? List.of() : List.of("TABLE_SCHEMA", "TABLE_NAME");
    for (int i = 0; i < Math.min(scope.size(), scopeColumns.size()); i++) {
      conditions.add(scopeColumns.get(i) + " = " + SqlQuoting.string(scope.get(i)));
    }
    filter.pattern().ifPresent(test -> conditions.add("lower(" + nameColumn + ") " + test));
    String subject = this == DATABASES ? "Database" : "Tables_in_" + String.join("", scope);
    String label = SqlQuoting.identifier(subject + filter.suffix());
    // Each relation returns its rows in the order in which they are shown.
    return SqlText.parse(
        "SELECT * FROM (SELECT %s FROM %s.`%s` WHERE %s) listing WHERE (%s)"
            .formatted(
                columns.replace("%s", label),
                namespace,
                relation,
                conditions,
                filter.condition().orElse("TRUE")),
        session.dialect(),
        // The text has a standard form of strings and names, but the operators of the client.
        session.syntax().stream()
            .filter(
                option ->
                    option == SyntaxOption.PIPES_AS_CONCAT
                        || option == SyntaxOption.HIGH_NOT_PRECEDENCE)
            .collect(Collectors.toCollection(TreeSet::new)));
  }
}
