package io.arrowraft.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.Statement;
import io.arrowraft.sql.parser.tree.command.AccountName;
import io.arrowraft.sql.parser.tree.command.AccountStatement;
import io.arrowraft.sql.parser.tree.command.EmbeddedExpression;
import io.arrowraft.sql.parser.tree.command.ExplainStatement;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement.Target;
import io.arrowraft.sql.parser.tree.command.LockStatement;
import io.arrowraft.sql.parser.tree.command.LockStatement.TableLock;
import io.arrowraft.sql.parser.tree.command.OpaqueStatement;
import io.arrowraft.sql.parser.tree.command.PrivilegeLevel;
import io.arrowraft.sql.parser.tree.command.PrivilegeList;
import io.arrowraft.sql.parser.tree.command.SetItem;
import io.arrowraft.sql.parser.tree.command.SetItem.Scope;
import io.arrowraft.sql.parser.tree.command.SetItem.Value;
import io.arrowraft.sql.parser.tree.command.SetStatement;
import io.arrowraft.sql.parser.tree.command.ShowStatement;
import io.arrowraft.sql.parser.tree.command.ShowStatement.Filter;
import io.arrowraft.sql.parser.tree.command.ShowStatement.TableObjects;
import io.arrowraft.sql.parser.tree.command.TransactionStatement;
import io.arrowraft.sql.parser.tree.command.TransactionStatement.AccessMode;
import io.arrowraft.sql.parser.tree.query.Expr;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandParserTest {
  private static Statement parse(String sql) {
    return MySqlParser.parse(SqlText.parse(sql));
  }

  private static List<SetItem> setItems(String sql) {
    return ((SetStatement) parse(sql)).items();
  }

  @Test
  void parsesTransactionOptions() {
    assertThat(parse("START TRANSACTION READ ONLY, WITH CONSISTENT SNAPSHOT"))
        .isEqualTo(new TransactionStatement.Begin(Optional.of(AccessMode.READ_ONLY), true));
    assertThat(parse("COMMIT AND CHAIN")).isEqualTo(new TransactionStatement.Commit(true));
    assertThat(parse("ROLLBACK TO s")).isEqualTo(new TransactionStatement.RollbackToSavepoint("s"));
  }

  @Test
  void distinguishesTheItemsOfSet() {
    assertThat(setItems("SET NAMES latin1, GLOBAL autocommit = ON, @@sql_mode = DEFAULT"))
        .containsExactly(
            new SetItem.Names(Optional.of("latin1"), Optional.empty()),
            new SetItem.ServerVariable(Scope.GLOBAL, "autocommit", new Value.Word("ON")),
            new SetItem.ServerVariable(Scope.SESSION, "sql_mode", new Value.Default()));
    assertThat(setItems("SET TRANSACTION ISOLATION LEVEL READ COMMITTED, READ WRITE"))
        .containsExactly(
            new SetItem.TransactionIsolation(
                Optional.empty(), SetItem.IsolationLevel.READ_COMMITTED),
            new SetItem.TransactionAccess(Optional.empty(), AccessMode.READ_WRITE));
  }

  @Test
  void givesEachValueOfSetItsOwnArguments() {
    EmbeddedExpression second =
        ((SetItem.UserVariable) setItems("SET @a = ?, @b = CONCAT(?, ?), @c = ?").get(1)).value();

    assertThat(second.tree()).containsInstanceOf(Expr.Call.class);
    assertThat(second.text().source()).isEqualTo("CONCAT(?, ?)");
    assertThat(second.ownArguments(List.of(10, 20, 30, 40))).containsExactly(20, 30);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(SELECT n FROM t LIMIT ?)",
        "(SELECT n FROM t LIMIT 2, ?)",
        "(SELECT n FROM t LIMIT 1 OFFSET ?)",
        "(SELECT GROUP_CONCAT(n SEPARATOR ?) FROM t)",
        "(SELECT MAX(n) FROM t VERSION AS OF @version)"
      })
  void acceptsAnArgumentInPlaceOfALiteralInSet(String value) {
    List<SetItem> items = setItems("SET @a = " + value + ", @b = 1");

    assertThat(items).hasSize(2);
    assertThat(((SetItem.UserVariable) items.get(0)).value().text().source()).isEqualTo(value);
  }

  @Test
  void parsesTheGtidAssignmentOfMysqldump() {
    SetItem.ServerVariable item =
        (SetItem.ServerVariable) setItems("SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ 'u:1'").get(0);

    assertThat(item.scope()).isEqualTo(Scope.GLOBAL);
    assertThat(((Value.Computed) item.value()).expression().tree()).contains(Expr.of("+u:1"));
  }

  @Test
  void parsesTheClausesOfShow() {
    assertThat(parse("SHOW FULL COLUMNS FROM t FROM shop LIKE 'a%'"))
        .isEqualTo(
            new TableObjects(
                TableObjects.Kind.FULL_COLUMNS,
                QualifiedName.of("shop", "t"),
                Optional.of(new Filter.Like("a%"))));
    assertThat(parse("SHOW ERRORS LIMIT 2, 5"))
        .isEqualTo(
            new ShowStatement.Conditions(ShowStatement.Severity.ERROR, 2, OptionalLong.of(5)));
  }

  @ParameterizedTest
  @EnumSource
  void parsesEveryReport(ShowStatement.Report.Kind kind) {
    assertThat(parse("SHOW " + kind.words())).isEqualTo(new ShowStatement.Report(kind));
  }

  @Test
  void distinguishesExplainedStatementsFromDescribedTables() {
    ExplainStatement explain = (ExplainStatement) parse("DESC ANALYZE FORMAT = TREE SELECT 1");

    assertThat(explain.analyze()).isTrue();
    assertThat(explain.explained().source()).isEqualTo("SELECT 1");
    assertThat(parse("EXPLAIN TABLE t")).isInstanceOf(ExplainStatement.class);
    assertThat(parse("DESCRIBE extended"))
        .isEqualTo(new ShowStatement.DescribeTable(QualifiedName.of("extended"), Optional.empty()));
  }

  @Test
  void parsesGrantsThatTheEngineRejects() {
    assertThat(parse("GRANT select (id) ON shop.t TO ann@db.example.com WITH GRANT OPTION"))
        .isEqualTo(
            new AccountStatement.GrantPrivileges(
                new PrivilegeList.Listed(List.of(new PrivilegeList.Item("SELECT", List.of("id")))),
                new PrivilegeLevel.Table(Optional.of("shop"), "t"),
                List.of(new AccountName.Named("ann", "db.example.com")),
                true));
  }

  @Test
  void parsesLocksWithAliases() {
    assertThat(parse("LOCK TABLES a x READ LOCAL, b LOW_PRIORITY WRITE"))
        .isEqualTo(
            new LockStatement.LockTables(
                List.of(
                    new TableLock(QualifiedName.of("a"), TableLock.Mode.READ),
                    new TableLock(QualifiedName.of("b"), TableLock.Mode.WRITE))));
  }

  @Test
  void completesTheFormatOfLoadDataWithDefaults() {
    LoadDataStatement load =
        (LoadDataStatement)
            parse(
                "LOAD DATA LOCAL INFILE 'f' INTO TABLE t FIELDS TERMINATED BY 0x2C"
                    + " IGNORE 1 LINES (t.a, @X) SET b = @x + 1");

    assertThat(load.file().fields().terminatedBy().bytes()).containsExactly(',');
    assertThat(load.file().lines().terminatedBy().bytes()).containsExactly('\n');
    assertThat(load.file().ignoredLines()).isEqualTo(1);
    assertThat(load.targets()).containsExactly(new Target.Column("a"), new Target.Variable("@x"));
    assertThat(load.assignments().get(0).value().text().source()).isEqualTo("@x + 1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          BEGIN WORK                       | START TRANSACTION
          COMMIT AND NO CHAIN NO RELEASE   | COMMIT
          SET @@local.autocommit := OFF    | SET autocommit = OFF
          KILL CONNECTION 7                | KILL 7
          SHOW FIELDS IN t IN shop         | SHOW COLUMNS FROM shop.t
          SHOW CHARACTER SET               | SHOW CHARSET
          DESCRIBE TABLE t                 | EXPLAIN t
          SET PASSWORD = 'p'               | ALTER USER USER() IDENTIFIED BY 'p'
          DROP USER 'ann'@'%'              | DROP USER ann
          DROP PREPARE s                   | DEALLOCATE PREPARE s
          FLUSH LOCAL SLOW LOGS            | FLUSH SLOW LOGS
          CHECK TABLES t FOR UPGRADE QUICK | CHECK TABLE t
          ALTER SCHEMA shop BINLOG ON      | ALTER DATABASE shop BINLOG = ON
          """)
  void givesSynonymsEqualTrees(String synonym, String usual) {
    assertThat(parse(synonym)).isEqualTo(parse(usual));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          XA                      | XA START 'x'
          HANDLER                 | HANDLER t READ FIRST
          START_GROUP_REPLICATION | START GROUP_REPLICATION
          SET_DEFAULT_ROLE        | SET DEFAULT ROLE ALL TO ann
          GRANT_ROLE              | GRANT 'auditor'@'%', clerk TO ann
          REVOKE_ON_ROUTINE       | REVOKE EXECUTE ON PROCEDURE p FROM ann
          SHOW_CREATE_TRIGGER     | SHOW CREATE TRIGGER t
          FLUSH_TABLES_FOR_EXPORT | FLUSH TABLES t FOR EXPORT
          EXPLAIN_JSON            | EXPLAIN ANALYZE FORMAT = JSON SELECT 1
          """)
  void recognizesTheRemainingStatementsByName(OpaqueStatement.Kind kind, String sql) {
    assertThat(parse(sql)).isEqualTo(new OpaqueStatement(kind));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE USER ann IDENTIFIED BY 'hunter2'",
        "CREATE USER ann IDENTIFIED WITH p AS 'hunter2'",
        "SET PASSWORD = 'hunter2'",
        "PREPARE s FROM 'SET PASSWORD = ''hunter2'''",
        "CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD = 'hunter2'"
      })
  void printsNoPasswords(String sql) {
    assertThat(parse(sql).toString()).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "COMMIT NOW",
        "START TRANSACTION READ ONLY, READ WRITE",
        "SET @a = 1 +",
        "SHOW NOTHING",
        "SHOW TABLES WHERE",
        "LOCK TABLES t",
        "CREAT USER ann IDENTIFIED BY 'hunter2'",
        "GRANT ALL ON *.* TO ann IDENTIFIED BY 'hunter2'"
      })
  void reportsSyntaxErrorsWithoutPasswords(String sql) {
    assertThatThrownBy(() -> parse(sql))
        .isInstanceOfSatisfying(
            SqlException.class, failure -> assertThat(failure.error()).isEqualTo(SqlError.SYNTAX))
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"BEGIN", "KILL 7", "SHOW GRANTS", "SET @a = array(1, 2)[0], @b = 1L"})
  void recognizesServerCommandsInSparkDialect(String sql) {
    SqlText text = SqlText.parse(sql, Dialect.SPARK);

    assertThat(StatementFamily.of(text)).isEqualTo(StatementFamily.COMMAND);
    assertThat(MySqlParser.parseCommand(text)).isNotInstanceOf(OpaqueStatement.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LOCK TABLES t READ",
        "EXECUTE IMMEDIATE 'SELECT 1'",
        "REPAIR TABLE t",
        "SHOW FUNCTIONS",
        "SHOW PARTITIONS t"
      })
  void leavesOtherStatementsOfSparkDialectToSpark(String sql) {
    assertThat(StatementFamily.of(SqlText.parse(sql, Dialect.SPARK)))
        .isNotEqualTo(StatementFamily.COMMAND);
  }
}
