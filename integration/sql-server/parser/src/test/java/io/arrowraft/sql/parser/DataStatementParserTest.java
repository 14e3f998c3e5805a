package io.arrowraft.sql.parser;

import static io.arrowraft.sql.parser.ParsedSql.column;
import static io.arrowraft.sql.parser.ParsedSql.number;
import static io.arrowraft.sql.parser.ParsedSql.statement;
import static io.arrowraft.sql.parser.ParsedSql.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.query.ColumnAssignment;
import io.arrowraft.sql.parser.tree.query.DeleteStatement;
import io.arrowraft.sql.parser.tree.query.InsertStatement;
import io.arrowraft.sql.parser.tree.query.LimitClause;
import io.arrowraft.sql.parser.tree.query.ProposedValue;
import io.arrowraft.sql.parser.tree.query.RowConstructor;
import io.arrowraft.sql.parser.tree.query.SearchClauses;
import io.arrowraft.sql.parser.tree.query.TrailingClauses;
import io.arrowraft.sql.parser.tree.query.UpdateStatement;
import io.arrowraft.sql.parser.tree.query.WithClause;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DataStatementParserTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          INSERT t SET a = 1, b = 2; INSERT INTO t (a, b) VALUES (1, 2)
          REPLACE DELAYED t () VALUE (); REPLACE INTO t VALUES ROW()
          INSERT INTO t (SELECT 1); INSERT INTO t SELECT 1
          UPDATE t SET a := DEFAULT(a); UPDATE t SET a = DEFAULT
          DELETE FROM a.*, b USING a JOIN b; DELETE a, b FROM a JOIN b
          """)
  void givesEquivalentStatementsTheSameTree(String sql, String equivalent) {
    assertThat(statement(sql)).isEqualTo(statement(equivalent));
  }

  @Test
  void namesThePartsOfAnUpsert() {
    InsertStatement.Source rows =
        new InsertStatement.ListedRows(
            List.of(new RowConstructor(List.of(number(1)))),
            Optional.of(new InsertStatement.RowAlias("n", List.of("x"))));
    assertThat(
            statement(
                "INSERT IGNORE t PARTITION (p) (a) VALUES (1) AS n (x)"
                    + " ON DUPLICATE KEY UPDATE b = VALUES(a)"))
        .isEqualTo(
            new InsertStatement(
                InsertStatement.Verb.INSERT_IGNORE,
                QualifiedName.of("t"),
                List.of("p"),
                List.of("a"),
                rows,
                List.of(new ColumnAssignment(column("b"), new ProposedValue(column("a"))))));
  }

  @Test
  void updateAndDeleteShareTheirSearchClauses() {
    SearchClauses search =
        new SearchClauses(
            WithClause.NONE,
            table("t"),
            column("b"),
            new TrailingClauses(List.of(), LimitClause.of(3), List.of()));
    assertThat(statement("UPDATE IGNORE t SET a = 1 WHERE b LIMIT 3"))
        .isEqualTo(
            new UpdateStatement(
                /* ignore= */ true, search, List.of(new ColumnAssignment(column("a"), number(1)))));
    assertThat(statement("DELETE FROM t WHERE b LIMIT 3"))
        .isEqualTo(new DeleteStatement(/* ignore= */ false, List.of(), search));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE FROM a JOIN b",
        "DELETE FROM t LIMIT 1, 2",
        "UPDATE t WHERE a",
        "REPLACE t VALUES (1) ON DUPLICATE KEY UPDATE a = 1"
      })
  void rejectsInvalidStatements(String sql) {
    assertThatThrownBy(() -> statement(sql)).hasMessageStartingWith("Syntax error");
  }
}
