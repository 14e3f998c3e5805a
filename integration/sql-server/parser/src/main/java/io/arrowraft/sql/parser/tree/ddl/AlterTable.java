package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * {@code ALTER TABLE t ADD n INT, DROP KEY k}, or {@code COMMENT ON TABLE t IS 'text'}.
 *
 * @param actions in the order of the text, which is not the order in which MySQL applies them
 */
public record AlterTable(QualifiedName name, List<AlterAction> actions) implements DdlStatement {
  public AlterTable {
    actions = List.copyOf(actions);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitAlterTable(this);
  }

  /** Returns the table's new name. As in MySQL, the last {@code RENAME TO} takes effect. */
  public Optional<QualifiedName> newName() {
    return DdlClause.last(actions, AlterAction.RenameTo.class).map(AlterAction.RenameTo::newName);
  }

  /** Returns the table options that the statement sets. */
  public List<SchemaOption> options() {
    return DdlClause.all(actions, AlterAction.SetOptions.class).stream()
        .flatMap(action -> action.options().stream())
        .toList();
  }

  /** Returns the columns, keys and constraints that the statement adds or redefines. */
  public List<TableElement> declaredElements() {
    List<TableElement> declared = new ArrayList<>();
    for (AlterAction action : actions) {
      if (action instanceof AlterAction.AddElements add) {
        declared.addAll(add.elements());
      } else if (action instanceof AlterAction.ChangeColumn change) {
        declared.add(change.column());
      }
    }
    return declared;
  }
}
