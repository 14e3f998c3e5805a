package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;
import java.util.Optional;

/** An action of {@code ALTER TABLE}. */
public sealed interface AlterAction extends DdlClause
    permits AlterAction.AddElements,
        AlterAction.ChangeColumn,
        AlterAction.RenameColumn,
        AlterAction.DropColumn,
        AlterAction.SetDefault,
        AlterAction.SetColumnVisibility,
        AlterAction.SetKeyVisibility,
        AlterAction.RenameKey,
        AlterAction.DropKey,
        AlterAction.DropConstraint,
        AlterAction.EnforceCheck,
        AlterAction.RenameTo,
        AlterAction.ConvertTo,
        AlterAction.SetOptions,
        AlterAction.ChangePartitions,
        AlterAction.StorageAction,
        UnrecognizedClause {
  <R> R accept(Visitor<R> visitor);

  /** {@code FIRST}, or {@code AFTER column} if the column is present. */
  record Position(Optional<String> after) {}

  /** {@code ADD n INT FIRST}, {@code ADD (a INT, b INT)} or {@code ADD KEY (a)}. */
  record AddElements(List<TableElement> elements, Optional<Position> position)
      implements AlterAction {
    public AddElements {
      elements = List.copyOf(elements);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitAddElements(this);
    }
  }

  /** {@code CHANGE a b BIGINT}, or {@code MODIFY a BIGINT}, in which both names are equal. */
  record ChangeColumn(String oldName, ColumnDeclaration column, Optional<Position> position)
      implements AlterAction {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitChangeColumn(this);
    }
  }

  /** {@code RENAME COLUMN a TO b}. */
  record RenameColumn(String name, String newName) implements AlterAction {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitRenameColumn(this);
    }
  }

  /** {@code DROP COLUMN a}. */
  record DropColumn(String name) implements AlterAction {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitDropColumn(this);
    }
  }

  /** {@code ALTER a SET DEFAULT 1}, or {@code ALTER a DROP DEFAULT} if the value is empty. */
  record SetDefault(String column, Optional<DefaultClause> value) implements AlterAction {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitSetDefault(this);
    }
  }

  /** {@code ALTER COLUMN a SET INVISIBLE}. */
  record SetColumnVisibility(String column, VisibilityClause visibility) implements AlterAction {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitSetColumnVisibility(this);
    }
  }

  /** {@code ALTER INDEX k INVISIBLE}. */
  record SetKeyVisibility(String name, VisibilityClause visibility) implements AlterAction {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitSetKeyVisibility(this);
    }
  }

  /** {@code RENAME KEY k TO m}. */
  record RenameKey(String name, String newName) implements AlterAction {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitRenameKey(this);
    }
  }

  /** {@code DROP KEY k}, or {@code DROP PRIMARY KEY}, whose name is {@code PRIMARY}. */
  record DropKey(String name, boolean ifExists) implements AlterAction {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitDropKey(this);
    }
  }

  /** {@code DROP FOREIGN KEY f}, {@code DROP CHECK c} or {@code DROP CONSTRAINT c}. */
  record DropConstraint(Kind kind, String name) implements AlterAction {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitDropConstraint(this);
    }

    /** The keywords before the name. {@link #CONSTRAINT} matches any kind. */
    public enum Kind {
      FOREIGN_KEY,
      CHECK,
      CONSTRAINT
    }
  }

  /** {@code ALTER CHECK c NOT ENFORCED}. */
  record EnforceCheck(String name, boolean enforced) implements AlterAction {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitEnforceCheck(this);
    }
  }

  /** {@code RENAME TO u}. */
  record RenameTo(QualifiedName newName) implements AlterAction {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitRenameTo(this);
    }
  }

  /** {@code CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_bin}, with at least one of the two. */
  record ConvertTo(List<SchemaOption> target) implements AlterAction {
    public ConvertTo {
      target = List.copyOf(target);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitConvertTo(this);
    }
  }

  /** {@code ENGINE = InnoDB COMMENT = 'text'}, or {@code SET TBLPROPERTIES ('team' = 'a')}. */
  record SetOptions(List<SchemaOption> options) implements AlterAction {
    public SetOptions {
      options = List.copyOf(options);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitSetOptions(this);
    }
  }

  /**
   * An action on MySQL's partitions, such as {@code REORGANIZE PARTITION p INTO (...)}.
   *
   * @param names the existing partitions; empty for {@code ALL}, or if the action names none
   * @param added the partitions that {@code ADD} or {@code REORGANIZE} defines
   * @param otherTable the table of {@code EXCHANGE} or of MariaDB's {@code CONVERT}
   */
  record ChangePartitions(
      Operation operation,
      List<String> names,
      List<PartitionScheme.Partition> added,
      Optional<QualifiedName> otherTable)
      implements AlterAction {
    public ChangePartitions {
      names = List.copyOf(names);
      added = List.copyOf(added);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitChangePartitions(this);
    }

    /** The word before {@code PARTITION}. */
    public enum Operation {
      ADD,
      DROP,
      TRUNCATE,
      COALESCE,
      REORGANIZE,
      EXCHANGE,
      CONVERT,
      ANALYZE,
      CHECK,
      OPTIMIZE,
      REBUILD,
      REPAIR,
      DISCARD,
      IMPORT
    }
  }

  /** An action on the table's storage. The columns of {@code ORDER BY} are skipped. */
  enum StorageAction implements AlterAction {
    DISABLE_KEYS,
    ENABLE_KEYS,
    WITH_VALIDATION,
    WITHOUT_VALIDATION,
    FORCE,
    ORDER_BY,
    REMOVE_PARTITIONING,
    DISCARD_TABLESPACE,
    IMPORT_TABLESPACE,
    SECONDARY_LOAD,
    SECONDARY_UNLOAD;

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitStorageAction(this);
    }
  }

  /** An operation that is defined for every action. */
  interface Visitor<R> {
    R visitAddElements(AddElements action);

    R visitChangeColumn(ChangeColumn action);

    R visitRenameColumn(RenameColumn action);

    R visitDropColumn(DropColumn action);

    R visitSetDefault(SetDefault action);

    R visitSetColumnVisibility(SetColumnVisibility action);

    R visitSetKeyVisibility(SetKeyVisibility action);

    R visitRenameKey(RenameKey action);

    R visitDropKey(DropKey action);

    R visitDropConstraint(DropConstraint action);

    R visitEnforceCheck(EnforceCheck action);

    R visitRenameTo(RenameTo action);

    R visitConvertTo(ConvertTo action);

    R visitSetOptions(SetOptions action);

    R visitChangePartitions(ChangePartitions action);

    R visitStorageAction(StorageAction action);

    R visitUnrecognizedClause(UnrecognizedClause action);
  }
}
