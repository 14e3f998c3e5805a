package io.arrowraft.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.Statement;
import io.arrowraft.sql.parser.tree.ddl.AlterAction;
import io.arrowraft.sql.parser.tree.ddl.AlterTable;
import io.arrowraft.sql.parser.tree.ddl.CollateClause;
import io.arrowraft.sql.parser.tree.ddl.ColumnAttribute;
import io.arrowraft.sql.parser.tree.ddl.ColumnDeclaration;
import io.arrowraft.sql.parser.tree.ddl.ColumnType;
import io.arrowraft.sql.parser.tree.ddl.CommentClause;
import io.arrowraft.sql.parser.tree.ddl.CreateIndex;
import io.arrowraft.sql.parser.tree.ddl.CreateTable;
import io.arrowraft.sql.parser.tree.ddl.CreateView;
import io.arrowraft.sql.parser.tree.ddl.DdlClause;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.DdlVerb;
import io.arrowraft.sql.parser.tree.ddl.DefaultClause;
import io.arrowraft.sql.parser.tree.ddl.DropIndex;
import io.arrowraft.sql.parser.tree.ddl.LoggedStatement;
import io.arrowraft.sql.parser.tree.ddl.SchemaExpression;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import io.arrowraft.sql.parser.tree.ddl.StoredProgramDdl;
import io.arrowraft.sql.parser.tree.ddl.UnrecognizedClause;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DdlParserTest {
  private static final QualifiedName T = QualifiedName.of("t");

  @Test
  void keepsTheTypeAndTheAttributesOfAColumn() {
    assertThat(column("a NUMERIC(9, 2) NOT NULL KEY COMMENT 'c'"))
        .isEqualTo(
            new ColumnDeclaration(
                "a",
                ColumnType.Scalar.decimal(9, 2),
                List.of(
                    ColumnAttribute.Nullability.NOT_NULL,
                    ColumnAttribute.Flag.PRIMARY_KEY,
                    new CommentClause("c"))));
    assertThat(column("a LONG VARBINARY").type())
        .isEqualTo(ColumnType.Scalar.of(ColumnType.Name.MEDIUMBLOB));
    assertThat(column("a POINT SRID 4326").type()).isEqualTo(ColumnType.Spatial.POINT);
    assertThat(column("a MAP<INT, ARRAY<INT>> NULL").type())
        .isEqualTo(new ColumnType.Foreign("MAP<INT, ARRAY<INT>>"));
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "(NULL), NULL",
        "-1, LITERAL",
        "DATE '2020-01-01', LITERAL",
        "X'01', BYTES",
        "(1), COMPUTED",
        "now(6), COMPUTED"
      })
  void endsADefaultBeforeTheNextAttribute(String value, DefaultClause.Form form) {
    ColumnDeclaration column = column("a TEXT DEFAULT " + value + " COLLATE latin1_bin");
    DefaultClause clause = column.attribute(DefaultClause.class).orElseThrow();
    assertThat(clause.form()).isEqualTo(form);
    assertThat(clause.value().sql()).isEqualTo(value);
    assertThat(column.attributes()).endsWith(new CollateClause("latin1_bin"));
  }

  @Test
  void readsTheActionsOfAForeignKeyInEitherOrder() {
    assertThat(column("a INT REFERENCES p (id) ON UPDATE CASCADE ON DELETE SET NULL"))
        .isEqualTo(column("a INT REFERENCES p (id) ON DELETE SET NULL ON UPDATE CASCADE"));
  }

  @Test
  void expressesIndexStatementsAsAlterations() {
    assertThat(
            ((CreateIndex) parse("CREATE UNIQUE INDEX i USING HASH ON t (a(3) DESC) LOCK = NONE"))
                .asAlterTable())
        .isEqualTo(parse("ALTER TABLE t ADD CONSTRAINT i UNIQUE (a(3) DESC) USING HASH"));
    assertThat(((DropIndex) parse("DROP INDEX `PRIMARY` ON t")).asAlterTable())
        .isEqualTo(parse("ALTER TABLE t DROP PRIMARY KEY"));
  }

  @Test
  void namesTheTableThatIsExchangedWithAPartition() {
    assertThat(
            ((AlterTable)
                    parse("ALTER TABLE u EXCHANGE PARTITION p WITH TABLE t WITHOUT VALIDATION"))
                .actions())
        .containsExactly(
            new AlterAction.ChangePartitions(
                AlterAction.ChangePartitions.Operation.EXCHANGE,
                List.of("p"),
                List.of(),
                Optional.of(T)));
  }

  @Test
  void skipsTheBodyOfAStoredProgram() {
    assertThat(
            parse(
                "/*!50003 CREATE DEFINER = `a`@`%` TRIGGER g AFTER DELETE ON t FOR EACH ROW BEGIN DO 1; DO 2; END */"))
        .isEqualTo(
            new StoredProgramDdl(
                DdlVerb.CREATE,
                StoredProgramDdl.Kind.TRIGGER,
                QualifiedName.of("g"),
                Optional.of(T)));
  }

  @Test
  void separatesTheQueryOfAViewFromItsCheckOption() {
    assertThat(
            ((CreateView) parse("CREATE VIEW v AS SELECT a FROM t WITH LOCAL CHECK OPTION"))
                .query()
                .source())
        .isEqualTo("SELECT a FROM t");
  }

  @Test
  void keepsTheOtherActionsOfALoggedStatementIfOneIsUnknown() {
    AlterTable alter =
        (AlterTable)
            logged(
                "SET STATEMENT a = 1 FOR ALTER ONLINE TABLE u NOWAIT DROP COLUMN IF EXISTS a, RENAME TO t");
    assertThat(DdlClause.all(alter.actions(), UnrecognizedClause.class))
        .extracting(UnrecognizedClause::sql)
        .containsExactly("DROP COLUMN IF EXISTS a");
    assertThat(alter.newName()).contains(T);
  }

  @Test
  void keepsTheColumnsOfALoggedTableWithUnknownClauses() {
    CreateTable create =
        (CreateTable)
            logged(
                "CREATE TABLE t (a INT DEFAULT (NEXT VALUE FOR s), PERIOD FOR p (a, b), b INT) `PAGE_COMPRESSED` = 'ON' WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME (PARTITION p HISTORY)");
    assertThat(create.columns()).extracting(ColumnDeclaration::name).containsExactly("a", "b");
    assertThat(create.columns().get(0).attribute(DefaultClause.class).orElseThrow().value())
        .isInstanceOf(SchemaExpression.Unrecognized.class);
    assertThat(create.options()).contains(SchemaOption.Feature.WITH_SYSTEM_VERSIONING);
  }

  @Test
  void classifiesLoggedStatementsThatAreNotDdl() {
    assertThat(
            Stream.of(
                    "CREATE OR REPLACE USER a", "FLUSH TABLES", "/* text */", "UPDATE t SET a = 1")
                .map(sql -> MySqlParser.parseLogged(SqlText.parse(sql))))
        .containsExactly(
            new LoggedStatement.Administration(),
            new LoggedStatement.Administration(),
            new LoggedStatement.Blank(),
            new LoggedStatement.DataChange("UPDATE"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE SCHEMA IF NOT EXISTS ddl_d DEFAULT CHAR SET = latin1 DEFAULT ENCRYPTION 'N'",
        "ALTER DATABASE READ ONLY = 0",
        "CREATE TEMPORARY TABLE t (LIKE u)",
        "CREATE TABLE t (a INT) ENGINE InnoDB, MAX_ROWS 5 REPLACE AS (SELECT 1)",
        "CREATE TABLE t (a INT) ENGINE = MERGE UNION = (u, v) INSERT_METHOD = LAST",
        "CREATE TABLE t (a SERIAL) AUTO_INCREMENT = 18446744073709551615 DATA DIRECTORY = '/d'",
        "CREATE TABLE t (a INT) START TRANSACTION",
        "CREATE TABLE t (a NATIONAL CHAR VARYING(3) BINARY, b CHAR ASCII NOT SECONDARY, period INT)",
        "CREATE TABLE t (a TEXT, g POINT, FULLTEXT (a) WITH PARSER ngram, SPATIAL INDEX s (g))",
        "CREATE TABLE t (a INT CHECK (a > 0) NOT NULL INVISIBLE, KEY ((a + 1) DESC) INVISIBLE)",
        "CREATE TABLE t (a INT) PARTITION BY LINEAR KEY ALGORITHM = 2 () PARTITIONS 2 AS (SELECT 1)",
        "CREATE TABLE t (a INT) PARTITION BY RANGE COLUMNS (a) SUBPARTITION BY HASH (a) (PARTITION p VALUES LESS THAN (MAXVALUE) (SUBPARTITION q, SUBPARTITION r))",
        "ALTER TABLE t",
        "ALTER TABLE t ADD directory INT, DROP tablespace, ORDER BY a DESC, b",
        "ALTER TABLE t ADD a INT FIRST PARTITION BY HASH (a)",
        "ALTER TABLE t ENGINE = InnoDB REMOVE PARTITIONING",
        "ALTER TABLE t ALTER a SET INVISIBLE, ALTER INDEX i VISIBLE, ALTER CHECK c NOT ENFORCED",
        "ALTER TABLE t CONVERT TO CHARACTER SET DEFAULT COLLATE utf8mb4_bin",
        "ALTER TABLE t ALGORITHM = INPLACE, ADD PARTITION PARTITIONS 2",
        "ALTER TABLE t COALESCE PARTITION 2",
        "ALTER TABLE t REORGANIZE PARTITION p, q INTO (PARTITION p VALUES IN (1, 2))",
        "ALTER TABLE t DISCARD PARTITION ALL TABLESPACE",
        "ALTER TABLE t SECONDARY_LOAD",
        "ALTER ALGORITHM = MERGE DEFINER = CURRENT_USER() SQL SECURITY INVOKER VIEW v (a) AS SELECT 1",
        "ANALYZE LOCAL TABLES t UPDATE HISTOGRAM ON a, b WITH 8 BUCKETS",
        "CREATE FUNCTION IF NOT EXISTS f(a INT) RETURNS INT NO SQL BEGIN RETURN a; END",
        "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM t",
        "DROP PROCEDURE IF EXISTS p",
        "DROP SPATIAL REFERENCE SYSTEM IF EXISTS 2000000001",
        "CALL p"
      })
  void acceptsTheSyntaxOfMySql(String sql) {
    assertThat(parse(sql)).isInstanceOf(DdlStatement.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE t (a)",
        "CREATE TABLE t (a VARCHAR)",
        "CREATE TABLE t (a INT(1, 2))",
        "CREATE TABLE t (a INT AUTO INCREMENT)",
        "CREATE TABLE t (a INT DEFAULT 1 + 1)",
        "CREATE TABLE t (a INT, CHECK (a >))",
        "CREATE TABLE t (a INT) COLOUR = 1",
        "CREATE TABLE t (a INT) PARTITION BY a",
        "CREATE INDEX IF NOT EXISTS i ON t (a)",
        "ALTER IGNORE TABLE t ADD UNIQUE (a)",
        "ALTER TABLE t DROP COLUMN IF EXISTS a",
        "ALTER TABLE t DROP a,",
        "TRUNCATE t NOWAIT",
        "CREATE TRIGGER g ON t"
      })
  void rejectsTheSyntaxThatMySqlRejects(String sql) {
    assertThatThrownBy(() -> parse(sql))
        .isInstanceOfSatisfying(
            SqlException.class, failure -> assertThat(failure.error()).isEqualTo(SqlError.SYNTAX));
  }

  private static ColumnDeclaration column(String sql) {
    return ((CreateTable) parse("CREATE TABLE t (" + sql + ")")).columns().get(0);
  }

  private static Statement parse(String sql) {
    return MySqlParser.parse(SqlText.parse(sql));
  }

  private static DdlStatement logged(String sql) {
    return ((LoggedStatement.Definition) MySqlParser.parseLogged(SqlText.parse(sql))).statement();
  }
}
