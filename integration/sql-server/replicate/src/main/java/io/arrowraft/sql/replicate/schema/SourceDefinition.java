package io.arrowraft.sql.replicate.schema;

import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.MySqlParser;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.ddl.ColumnAttribute;
import io.arrowraft.sql.parser.tree.ddl.CreateTable;
import io.arrowraft.sql.parser.tree.ddl.DdlClause;
import io.arrowraft.sql.parser.tree.ddl.IndexDeclaration;
import io.arrowraft.sql.parser.tree.ddl.IndexOption;
import io.arrowraft.sql.parser.tree.ddl.LoggedStatement;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The source's {@code CREATE TABLE}, and what it implies for the rows in the binlog.
 *
 * @param sql the text of the statement, in whose comments MariaDB describes the formats of columns
 * @param databaseCollation the empty string if it is unknown
 */
public record SourceDefinition(CreateTable statement, String sql, String databaseCollation) {
  /** Parses the result of {@code SHOW CREATE TABLE}. */
  static SourceDefinition shownAs(String sql) {
    if (MySqlParser.parseLogged(SqlText.parse(sql)) instanceof LoggedStatement.Definition definition
        && definition.statement() instanceof CreateTable statement) {
      return new SourceDefinition(statement, sql, MySqlCollations.DEFAULT);
    }
    throw new TableException("it is not a table");
  }

  /** Rejects the tables whose rows cannot be read consistently or decoded. */
  void requireSupported(TableName name) {
    String table = SqlQuoting.table(name);
    String engine =
        DdlClause.last(statement.options(), SchemaOption.Engine.class)
            .map(SchemaOption.Engine::name)
            .orElse("InnoDB");
    if (!engine.equalsIgnoreCase("InnoDB")) {
      throw new TableException(
          "the engine %s has no snapshots. Run: ALTER TABLE %s ENGINE = InnoDB", engine, table);
    } else if (statement.asSelect().isPresent()) {
      throw new TableException("the binlog has its query instead of its rows");
    } else if (statement.options().contains(SchemaOption.Feature.WITH_SYSTEM_VERSIONING)) {
      throw new TableException(
          "it is system-versioned. Run: ALTER TABLE %s DROP SYSTEM VERSIONING", table);
    } else if (sql.contains("COMPRESSED*/") || sql.contains("/* mariadb-5.3 */")) {
      throw new TableException(
          "a column is compressed, or has an old temporal format. Redefine it with ALTER TABLE %s MODIFY",
          table);
    }
  }

  /** Returns the character set that columns inherit. */
  String characterSet() {
    return DeclaredCharacterSets.in(statement.options()).stream()
        .findFirst()
        .orElseGet(() -> DeclaredCharacterSets.ofName(databaseCollation));
  }

  String characterSetOf(Column column) {
    return statement.columns().stream()
        .filter(declared -> declared.name().equalsIgnoreCase(column.name()))
        .flatMap(declared -> DeclaredCharacterSets.of(declared).stream())
        .findFirst()
        .orElseGet(this::characterSet);
  }

  /**
   * Returns whether the source stores a key in a hidden column, as for {@code KEY ((a + b))} or
   * {@code UNIQUE (body) USING HASH}.
   */
  boolean hasHiddenColumns() {
    return DdlClause.all(statement.elements(), IndexDeclaration.class).stream()
        .anyMatch(
            index ->
                index.options().contains(IndexOption.Structure.HASH)
                    || index.parts().stream()
                        .anyMatch(IndexDeclaration.ExpressionPart.class::isInstance));
  }

  /**
   * Returns the ids of the inputs of those generated columns that are ordinary columns in a schema.
   */
  Set<Long> inputsOfOmittedExpressions(TableSchema schema) {
    return statement.columns().stream()
        .filter(column -> !schema.column(column.name()).orElseThrow().isComputed())
        .flatMap(column -> column.attribute(ColumnAttribute.Generated.class).stream())
        .flatMap(generated -> generated.value().identifiers().stream())
        .flatMap(name -> schema.column(name).stream())
        .map(Column::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
