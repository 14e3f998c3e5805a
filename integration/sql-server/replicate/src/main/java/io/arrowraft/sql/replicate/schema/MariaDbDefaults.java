package io.arrowraft.sql.replicate.schema;

import io.arrowraft.sql.parser.tree.ddl.AlterAction;
import io.arrowraft.sql.parser.tree.ddl.AlterTable;
import io.arrowraft.sql.parser.tree.ddl.CharacterSetClause;
import io.arrowraft.sql.parser.tree.ddl.ColumnDeclaration;
import io.arrowraft.sql.parser.tree.ddl.DdlClause;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import java.util.List;

/**
 * Gives an alteration the collations that it had in MariaDB. There, {@code CHARACTER SET utf8mb4}
 * implies utf8mb4_general_ci, which the SQL server uses for {@code CHARACTER SET utf8mb3}.
 */
final class MariaDbDefaults {
  private static final CharacterSetClause REPLACEMENT =
      new CharacterSetClause(DeclaredCharacterSets.UTF8MB3);

  private MariaDbDefaults() {}

  static AlterTable applyTo(AlterTable statement) {
    return new AlterTable(
        statement.name(), statement.actions().stream().map(MariaDbDefaults::action).toList());
  }

  private static AlterAction action(AlterAction action) {
    if (action instanceof AlterAction.AddElements add) {
      return new AlterAction.AddElements(
          add.elements().stream()
              .map(
                  element -> element instanceof ColumnDeclaration column ? column(column) : element)
              .toList(),
          add.position());
    } else if (action instanceof AlterAction.ChangeColumn change) {
      return new AlterAction.ChangeColumn(
          change.oldName(), column(change.column()), change.position());
    } else if (action instanceof AlterAction.SetOptions set) {
      return new AlterAction.SetOptions(options(set.options()));
    } else if (action instanceof AlterAction.ConvertTo conversion) {
      return new AlterAction.ConvertTo(options(conversion.target()));
    }
    return action;
  }

  private static ColumnDeclaration column(ColumnDeclaration column) {
    return column.withAttributes(
        column.attributes().stream()
            .map(attribute -> isUtf8mb4(attribute) ? REPLACEMENT : attribute)
            .toList());
  }

  private static List<SchemaOption> options(List<SchemaOption> options) {
    return options.stream().map(option -> isUtf8mb4(option) ? REPLACEMENT : option).toList();
  }

  private static boolean isUtf8mb4(DdlClause clause) {
    return clause instanceof CharacterSetClause characterSet
        && characterSet.name().equalsIgnoreCase(DeclaredCharacterSets.UTF8MB4);
  }
}
