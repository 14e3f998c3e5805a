package io.arrowraft.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.cli.sql.StatementSplitter.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatementSplitterTest {
  private static List<Statement> split(String script) {
    return split(script, ShellDialect.SPARK);
  }

  private static List<Statement> split(String script, ShellDialect dialect) {
    StatementSplitter splitter = new StatementSplitter();
    List<Statement> statements = new ArrayList<>();
    script.lines().map(line -> splitter.add(line, dialect)).forEach(statements::addAll);
    splitter.finish().ifPresent(statements::add);
    return statements;
  }

  @Test
  void reportsTheLineOfEachStatementsFirstToken() {
    assertThat(split("-- a; b\n/* c;\n */ SELECT\n 1;; SELECT 2\\G -- d\n\nSELECT 3"))
        .containsExactly(
            new Statement("SELECT\n 1", 3, false),
            new Statement("SELECT 2", 4, true),
            new Statement("SELECT 3", 6, false));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT ';', \";\", `;`",
        "SELECT 'a\\';\\G', 'it''s;'",
        "SELECT r'\\', ';'",
        "SELECT `\\`, 'a\n;b'",
        "SELECT a or'\\';'",
        "SELECT /* ; /* ' */ ; */ 1",
        "SELECT /*+ hint */ 1 -- it's;\n+ 2"
      })
  void ignoresTerminatorsInQuotesAndComments(String sql) {
    assertThat(split(sql + "; END")).extracting(Statement::sql).containsExactly(sql, "END");
  }

  @Test
  void unclosedCommentDoesNotSilentlyHideStatements() {
    assertThat(split("/* a\nDELETE FROM t;")).extracting(Statement::sql).containsExactly("/*");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 1 # it's;\n+ 2",
        "SELECT 1 -- it's;\n+ 2",
        "SELECT 1--1",
        "SELECT /* ; /* ' */ 1",
        "SELECT r'\\';'",
        "/*!40101 SET NAMES utf8 */"
      })
  void followsMySqlsRulesForCommentsAndStrings(String sql) {
    assertThat(split(sql + "; END", ShellDialect.MYSQL))
        .extracting(Statement::sql)
        .containsExactly(sql, "END");
  }
}
