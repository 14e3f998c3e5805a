package io.arrowraft.sql.replicate;

import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.AlterAction;
import io.arrowraft.sql.parser.tree.ddl.AlterDatabase;
import io.arrowraft.sql.parser.tree.ddl.AlterTable;
import io.arrowraft.sql.parser.tree.ddl.CreateDatabase;
import io.arrowraft.sql.parser.tree.ddl.CreateIndex;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.parser.tree.ddl.CreateTable;
import io.arrowraft.sql.parser.tree.ddl.CreateTableLike;
import io.arrowraft.sql.parser.tree.ddl.DdlClause;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.DropDatabase;
import io.arrowraft.sql.parser.tree.ddl.DropIndex;
import io.arrowraft.sql.parser.tree.ddl.DropTables;
import io.arrowraft.sql.parser.tree.ddl.IndexDeclaration;
import io.arrowraft.sql.parser.tree.ddl.LoggedStatement;
import io.arrowraft.sql.parser.tree.ddl.PartitionScheme;
import io.arrowraft.sql.parser.tree.ddl.RenameTables;
import io.arrowraft.sql.parser.tree.ddl.TableLifetime;
import io.arrowraft.sql.parser.tree.ddl.TruncateTable;
import io.arrowraft.sql.replicate.binlog.SourceEvent;
import io.arrowraft.sql.replicate.schema.SourceDefinition;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.TableSelection;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Determines from its syntax tree which tables one statement of the binlog changes, and applies it
 * to the {@link ReplayedTables}. The caller commits the result.
 */
final class DdlReplay {
  private final Replication replication;
  private final SourceEvent.Query query;
  private final ReplayedTables tables;

  /** The default collation of the database, or the empty string if it is unknown. */
  private String collation;

  /**
   * @param after the position that a copy must contain to have the effect of the statement
   */
  DdlReplay(
      Replication replication, SourceEvent.Query query, SourcePosition after, String collation) {
    this.replication = replication;
    this.query = query;
    this.collation = collation;
    this.tables = new ReplayedTables(replication, query, after);
  }

  Map<String, ReplicaTable> tables() {
    return tables.byName();
  }

  String collation() {
    return collation;
  }

  void run() {
    try {
      LoggedStatement statement = query.parse();
      hideIfUnreadable(
          statement instanceof LoggedStatement.Blank ? query::mentions : DdlReplay::hasNonAscii);
      if (statement instanceof LoggedStatement.Definition definition) {
        apply(definition.statement());
      } else if (statement instanceof LoggedStatement.DataChange change) {
        throw new ReplicationException(
            "A session of the source has logged a statement (%s) instead of its rows after %s. Ensure that no session sets binlog_format, and run the command with --copy-again.",
            change.verb(), replication.catalog().state().position().describe());
      }
    } catch (SqlException | IllegalArgumentException unknown) {
      hideIfUnreadable(DdlReplay::hasNonAscii);
      hideMentioned("a statement cannot be parsed: " + unknown.getMessage());
    }
  }

  /** Hides the tables that the statement may name, if its text was not decoded exactly. */
  private void hideIfUnreadable(Predicate<String> mayBeNamed) {
    if (!query.exact()) {
      replication.tables().keySet().stream()
          .filter(mayBeNamed)
          .forEach(name -> tables.hide(name, "a statement that may name it cannot be read"));
    }
  }

  private static boolean hasNonAscii(String name) {
    return !name.matches("\\p{ASCII}*");
  }

  private void hideMentioned(String reason) {
    Stream.concat(
            replication.tables().keySet().stream(),
            replication.selection().list(replication.server()).keySet().stream())
        .filter(query::mentions)
        .forEach(name -> tables.hide(name, reason));
  }

  /** Views, stored programs and temporary tables are not replicated, so their DDL has no effect. */
  private void apply(DdlStatement statement) {
    if (statement instanceof CreateTable create) {
      createdTable(create.name(), create.mode(), create.lifetime())
          .ifPresent(
              name -> tables.create(name, new SourceDefinition(create, query.sql(), collation)));
    } else if (statement instanceof CreateTableLike like) {
      createdTable(like.name(), like.mode(), like.lifetime())
          .ifPresent(name -> tables.createLike(name, replicated(like.model())));
    } else if (statement instanceof AlterTable alter) {
      alterTable(alter);
    } else if (statement instanceof CreateIndex create && !isOmitted(create.index())) {
      alterTable(create.asAlterTable());
    } else if (statement instanceof DropIndex drop) {
      alterTable(drop.asAlterTable());
    } else if (statement instanceof TruncateTable truncate) {
      replicated(truncate.name()).ifPresent(tables::truncate);
    } else if (statement instanceof RenameTables rename) {
      rename.steps().forEach(step -> tables.rename(replicated(step.from()), replicated(step.to())));
    } else if (statement instanceof DropTables drop && drop.lifetime() == TableLifetime.PERMANENT) {
      drop.names().forEach(name -> replicated(name).ifPresent(tables::drop));
    } else {
      applyToDatabase(statement);
    }
  }

  private void applyToDatabase(DdlStatement statement) {
    TableSelection selection = replication.selection();
    if (statement instanceof DropDatabase drop && selection.isDatabase(drop.name())) {
      tables.dropAll();
      forgetCollation();
    } else if (statement instanceof AlterDatabase alter
        && selection.isDatabase(alter.name().orElse(query.database()))) {
      forgetCollation();
    } else if (statement instanceof CreateDatabase create && selection.isDatabase(create.name())) {
      if (create.mode().replaces()) {
        tables.dropAll();
      }
      if (create.mode() != CreateMode.IF_NOT_EXISTS || tables.byName().isEmpty()) {
        forgetCollation();
      }
    }
  }

  /**
   * The binlog does not have the new collation. Tables that need it are copied instead of created.
   */
  private void forgetCollation() {
    collation = "";
  }

  /** Returns the name of a table in the replica, or empty if the table is not replicated. */
  private Optional<String> replicated(QualifiedName table) {
    return replication
        .selection()
        .find(table.qualifier().map(QualifiedName::last).orElse(query.database()), table.last());
  }

  /**
   * Returns the table to create, if any. The source logs {@code IF NOT EXISTS} even if it has no
   * effect.
   */
  private Optional<String> createdTable(
      QualifiedName table, CreateMode mode, TableLifetime lifetime) {
    Optional<String> name =
        lifetime == TableLifetime.PERMANENT ? replicated(table) : Optional.empty();
    if (name.isEmpty()
        || mode != CreateMode.IF_NOT_EXISTS
        || !tables.byName().containsKey(name.get())) {
      return name;
    } else if (!tables.isLive(name.get())) {
      tables.hide(name.get(), "it may have existed already");
    }
    return Optional.empty();
  }

  private static boolean isOmitted(IndexDeclaration index) {
    return index.kind() == IndexDeclaration.Kind.FULLTEXT
        || index.kind() == IndexDeclaration.Kind.SPATIAL;
  }

  private void alterTable(AlterTable statement) {
    Optional<String> name = replicated(statement.name());
    if (statement.actions().isEmpty()
        || !statement.actions().stream().allMatch(DdlReplay::onlyMovesRows)) {
      name.ifPresent(table -> tables.alter(table, statement));
    }
    for (AlterAction.ChangePartitions action :
        DdlClause.all(statement.actions(), AlterAction.ChangePartitions.class)) {
      action
          .otherTable()
          .flatMap(this::replicated)
          .ifPresent(other -> tables.hide(other, "it was exchanged with a partition"));
    }
    statement.newName().ifPresent(newName -> tables.rename(name, replicated(newName)));
  }

  /**
   * Returns whether an action at most moves rows between partitions, which a replica does not have.
   */
  private static boolean onlyMovesRows(AlterAction action) {
    if (!(action instanceof AlterAction.ChangePartitions change)) {
      return false;
    }
    return switch (change.operation()) {
      case ADD, ANALYZE, COALESCE, OPTIMIZE, REBUILD -> true;
      // The rows that are in no list of the new partitions are silently discarded.
      case REORGANIZE ->
          change.added().stream()
              .flatMap(partition -> partition.bound().stream())
              .noneMatch(PartitionScheme.Bound.VALUES_IN::equals);
      case DROP, TRUNCATE, EXCHANGE, CONVERT, CHECK, REPAIR, DISCARD, IMPORT -> false;
    };
  }
}
