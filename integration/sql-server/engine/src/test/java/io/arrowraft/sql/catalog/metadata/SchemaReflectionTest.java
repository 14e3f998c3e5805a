package io.arrowraft.sql.catalog.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.testing.RestrictedUser;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class SchemaReflectionTest {
  private static TestSession sql;

  @BeforeAll
  static void createTables() {
    sql = SqlFixture.session();
    sql.run(
        "CREATE TABLE author (id INT UNSIGNED AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20) NOT NULL UNIQUE COMMENT 'Full name') COMMENT 'People'",
        """
        CREATE TABLE book (author INT UNSIGNED, number SMALLINT, price DECIMAL(6, 2) DEFAULT 0, added DATETIME(3) DEFAULT NOW(3),
          PRIMARY KEY (author, number), KEY by_price (price), CONSTRAINT paid CHECK (price >= 0),
          CONSTRAINT written FOREIGN KEY (author) REFERENCES author (id) ON DELETE CASCADE)""");
  }

  @AfterAll
  static void close() {
    sql.close();
  }

  private static List<String> select(String columns, String table, String schemaColumn) {
    return sql.rows(
        "SELECT %s FROM information_schema.%s WHERE %s = database()"
            .formatted(columns, table, schemaColumn));
  }

  @Test
  void describesTablesAndColumns() {
    assertThat(select("table_name, table_type, engine, table_comment", "tables", "table_schema"))
        .containsExactly("author|BASE TABLE|InnoDB|People", "book|BASE TABLE|InnoDB|");
    assertThat(
            select(
                "column_name, data_type, column_type, character_maximum_length, numeric_precision, numeric_scale, datetime_precision, column_default, column_key, extra",
                "COLUMNS",
                "table_schema"))
        .containsExactly(
            "id|int|int unsigned|NULL|10|0|NULL|NULL|PRI|auto_increment",
            "name|varchar|varchar(20)|20|NULL|NULL|NULL|NULL|UNI|",
            "author|int|int unsigned|NULL|10|0|NULL|NULL|PRI|",
            "number|smallint|smallint|NULL|5|0|NULL|NULL|PRI|",
            "price|decimal|decimal(6,2)|NULL|6|2|NULL|0.00|MUL|",
            "added|datetime|datetime(3)|NULL|NULL|NULL|3|CURRENT_TIMESTAMP(3)||DEFAULT_GENERATED");
  }

  @Test
  void describesConstraintsWithoutTheChecksOfTypes() {
    assertThat(
            select(
                "table_name, constraint_name, constraint_type",
                "table_constraints",
                "table_schema"))
        .containsExactly(
            "author|PRIMARY|PRIMARY KEY",
            "author|name|UNIQUE",
            "book|PRIMARY|PRIMARY KEY",
            "book|written|FOREIGN KEY",
            "book|paid|CHECK");
    assertThat(
            select(
                "constraint_name, column_name, ordinal_position, referenced_table_name, referenced_column_name",
                "key_column_usage",
                "table_schema"))
        .contains("PRIMARY|number|2|NULL|NULL", "written|author|1|author|id");
    assertThat(
            select(
                "constraint_name, unique_constraint_name, update_rule, delete_rule",
                "referential_constraints",
                "constraint_schema"))
        .containsExactly("written|PRIMARY|NO ACTION|CASCADE");
    assertThat(select("check_clause", "check_constraints", "constraint_schema"))
        .containsExactly("(`price` >= 0)");
  }

  @Test
  void filtersListingsByPatternOrCondition() {
    assertThat(sql.rows("SHOW DATABASES LIKE '" + sql.namespace() + "'"))
        .containsExactly(sql.namespace());
    assertThat(sql.rows("SHOW TABLES FROM " + sql.namespace() + " LIKE 'B%'"))
        .containsExactly("book");
    assertThat(sql.rows("SHOW FULL TABLES WHERE Tables_in_" + sql.namespace() + " < 'b'"))
        .containsExactly("author|BASE TABLE");
    assertThat(sql.rows("SHOW COLUMNS FROM BOOK WHERE `Key` = 'MUL'"))
        .containsExactly("price|decimal(6,2)|YES|MUL|0.00|");
    assertThat(sql.rows("SHOW FULL FIELDS IN author LIKE 'n%'"))
        .singleElement()
        .asString()
        .endsWith("|Full name");
    assertThat(sql.rows("SHOW INDEX FROM book WHERE Non_unique = 1"))
        .containsExactly("book|1|by_price|1|price|A|NULL|NULL|NULL|YES|BTREE|||YES|NULL");
    assertThat(sql.rows("SHOW TABLE STATUS LIKE 'author'"))
        .singleElement()
        .asString()
        .startsWith("author|InnoDB");
    assertThat(
            sql.rows(
                """
                WITH t AS (SELECT table_name n FROM information_schema.tables WHERE table_schema = database())
                SELECT n FROM t WHERE n LIKE 'a_th%' UNION ALL SELECT n FROM t WHERE upper(n) IN ('BOOK', 'X')"""))
        .containsExactlyInAnyOrder("author", "book");
    try (TestSession spark = SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace())) {
      assertThat(spark.rows("SHOW TABLES LIKE 'x|bo*'"))
          .containsExactly(sql.namespace() + "|book|false");
    }
  }

  @Test
  void listsWhatTheServerOffers() {
    for (String subject :
        List.of(
            "ENGINES",
            "PLUGINS",
            "PRIVILEGES",
            "GLOBAL STATUS",
            "COLLATION",
            "CHARACTER SET",
            "TABLES FROM information_schema",
            "COLUMNS FROM information_schema.keywords")) {
      assertThat(sql.rows("SHOW " + subject)).as(subject).isNotEmpty();
    }
    for (String subject :
        List.of(
            "TRIGGERS LIKE 'book'",
            "EVENTS",
            "OPEN TABLES",
            "BINARY LOG STATUS",
            "FUNCTION STATUS WHERE Db = 'x'",
            "PROCEDURE STATUS")) {
      assertThat(sql.rows("SHOW " + subject)).as(subject).isEmpty();
    }
  }

  @Test
  void labelsColumnsAsMySqlDoes() {
    assertThat(
            labels(
                "SELECT table_name, t.Engine, version AS version FROM information_schema.tables t LIMIT 0"))
        .containsExactly("TABLE_NAME", "ENGINE", "version");
    assertThat(labels("SELECT id FROM information_schema.processlist")).containsExactly("id");
    assertThat(labels("SHOW DATABASES LIKE 'x%'")).containsExactly("Database (x%)");
    assertThat(labels("SHOW TABLE STATUS")).startsWith("Name", "Engine", "Version", "Row_format");
  }

  private static List<String> labels(String query) {
    QueryResult result = (QueryResult) sql.session().execute(query);
    result.rows().close();
    return result.columns().stream().map(ResultColumn::name).toList();
  }

  @Test
  void reportsSizesAndQuotesNamesAsTheSessionRequests() {
    try (TestSession other = SqlFixture.session()) {
      other.run(
          "SET sql_mode = 'ANSI'",
          "CREATE TABLE \"t\" (\"key\" REAL)",
          "INSERT INTO t VALUES (1), (2)");
      assertThat(
              other.rows(
                  "SELECT table_rows FROM information_schema.tables WHERE table_schema = database() AND data_length > 0"))
          .containsExactly("2");
      other.run("SET sql_quote_show_create = 0");
      assertThat(other.rows("SHOW CREATE TABLE t").get(0)).contains("TABLE t (\n  \"key\" float ");
    }
  }

  @Test
  void reportsMissingObjects() {
    sql.fails(SqlError.UNKNOWN_TABLE, "DESCRIBE missing");
    sql.fails(SqlError.UNKNOWN_TABLE, "DESCRIBE `select t.a from t`");
    sql.fails(SqlError.UNKNOWN_DATABASE, "SHOW TABLES FROM missing");
  }

  @Test
  void showsOnlyWhatTheUserCanSee() {
    try (TestSession user =
        RestrictedUser.session(sql, (privilege, table) -> "book".equals(table))) {
      assertThat(user.rows("SHOW DATABASES"))
          .containsExactly("information_schema", sql.namespace());
      assertThat(user.rows("SELECT DISTINCT table_name FROM information_schema.statistics"))
          .containsExactly("book");
      assertThat(user.rows("SELECT DISTINCT table_name FROM information_schema.table_privileges"))
          .containsExactly("book");
      assertThat(user.rows("SELECT user FROM information_schema.processlist"))
          .containsExactly("restricted");
      user.fails(SqlError.TABLE_ACCESS_DENIED, "SHOW CREATE TABLE author");
      user.fails(SqlError.TABLE_ACCESS_DENIED, "DESCRIBE missing");
    }
  }

  @Test
  void seesATableThatWasCreatedAfterTheQueryWasPlanned() {
    try (TestSession other = SqlFixture.session()) {
      assertThat(other.rows("SHOW TABLES")).isEmpty();
      other.run("CREATE TABLE t (a INT)");
      assertThat(other.rows("SHOW TABLES")).containsExactly("t");
    }
  }
}
