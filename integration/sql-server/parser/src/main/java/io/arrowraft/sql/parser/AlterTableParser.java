package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.AlterAction;
import io.arrowraft.sql.parser.tree.ddl.AlterTable;
import io.arrowraft.sql.parser.tree.ddl.ColumnDeclaration;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import io.arrowraft.sql.parser.tree.ddl.TableElement;
import io.arrowraft.sql.parser.tree.ddl.VisibilityClause;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses {@code ALTER TABLE}. */
final class AlterTableParser {
  private final DdlReader reader;
  private final TokenCursor in;
  private final TableElementParser elements;
  private final SchemaOptionParser options;

  AlterTableParser(DdlReader reader) {
    this.reader = reader;
    this.in = reader.cursor();
    this.elements = new TableElementParser(reader);
    this.options = new SchemaOptionParser(reader);
  }

  /** The cursor is located after {@code ALTER}. */
  DdlStatement statement() {
    List<AlterAction> actions = new ArrayList<>();
    // MariaDB's IGNORE deletes the rows that violate a new key.
    reader.acceptUnrecognized("IGNORE").ifPresent(actions::add);
    in.expect("TABLE");
    reader.acceptOfMariaDb("IF", "EXISTS");
    QualifiedName table = reader.lockedTable();
    if (in.at("DROP", "PARTITION", "(")) {
      return new MaintenanceDdlParser(reader).dropPartitions(table);
    }
    for (boolean more = !in.atEnd(); more; more = in.accept(",") || reader.atPartitioning()) {
      if (!reader.skipAlgorithmAndLock()) {
        actions.add(wholeAction());
      }
    }
    return new AlterTable(table, actions);
  }

  private AlterAction wholeAction() {
    int start = in.position();
    try {
      AlterAction action = action();
      reader.expectEndOfClause();
      return action;
    } catch (SqlException failure) {
      return reader.skipClause(start, failure);
    }
  }

  private AlterAction action() {
    List<SchemaOption> tableOptions = options.ofAlteredTable();
    if (!tableOptions.isEmpty()) {
      return new AlterAction.SetOptions(tableOptions);
    } else if (in.peek(1).is("PARTITION") || in.at("CONVERT", "TABLE")) {
      return new PartitionParser(reader).action();
    }
    return switch (in.acceptAny("ADD", "DROP", "MODIFY", "CHANGE", "ALTER", "RENAME", "CONVERT")) {
      case "ADD" -> add();
      case "DROP" -> drop();
      case "MODIFY" -> modify();
      case "CHANGE" -> change();
      case "ALTER" -> alterElement();
      case "RENAME" -> rename();
      case "CONVERT" -> convert();
      default -> storageAction();
    };
  }

  private AlterAction add() {
    boolean isColumn = in.accept("COLUMN");
    List<TableElement> added =
        in.at("(")
            ? reader.list(elements::element)
            : List.of(isColumn ? elements.column() : elements.element());
    return new AlterAction.AddElements(added, position());
  }

  private AlterAction modify() {
    in.accept("COLUMN");
    ColumnDeclaration column = elements.column();
    return new AlterAction.ChangeColumn(column.name(), column, position());
  }

  private AlterAction change() {
    in.accept("COLUMN");
    return new AlterAction.ChangeColumn(in.identifier(), elements.column(), position());
  }

  private Optional<AlterAction.Position> position() {
    if (in.accept("FIRST")) {
      return Optional.of(new AlterAction.Position(Optional.empty()));
    } else if (in.accept("AFTER")) {
      return Optional.of(new AlterAction.Position(Optional.of(in.identifier())));
    }
    return Optional.empty();
  }

  private AlterAction drop() {
    if (in.accept("PRIMARY")) {
      in.expect("KEY");
      return new AlterAction.DropKey("PRIMARY", /* ifExists= */ false);
    } else if (in.accept("INDEX") || in.accept("KEY")) {
      return new AlterAction.DropKey(in.identifier(), /* ifExists= */ false);
    }
    Optional<AlterAction.DropConstraint.Kind> kind =
        reader.acceptOneOf(AlterAction.DropConstraint.Kind.class);
    if (kind.isPresent()) {
      return new AlterAction.DropConstraint(kind.get(), in.identifier());
    }
    in.accept("COLUMN");
    String column = in.identifier();
    in.acceptAny("CASCADE", "RESTRICT");
    return new AlterAction.DropColumn(column);
  }

  private AlterAction alterElement() {
    if (in.accept("INDEX")) {
      return new AlterAction.SetKeyVisibility(
          in.identifier(), reader.expectOneOf(VisibilityClause.class));
    } else if (in.accept("CHECK") || in.accept("CONSTRAINT")) {
      String check = in.identifier();
      boolean enforced = !in.accept("NOT");
      in.expect("ENFORCED");
      return new AlterAction.EnforceCheck(check, enforced);
    }
    in.accept("COLUMN");
    String column = in.identifier();
    if (in.accept("DROP", "DEFAULT")) {
      return new AlterAction.SetDefault(column, Optional.empty());
    }
    in.expect("SET");
    return in.accept("DEFAULT")
        ? new AlterAction.SetDefault(column, Optional.of(elements.defaultValue()))
        : new AlterAction.SetColumnVisibility(column, reader.expectOneOf(VisibilityClause.class));
  }

  private AlterAction rename() {
    if (in.accept("COLUMN")) {
      return new AlterAction.RenameColumn(in.identifier(), newName());
    } else if (in.accept("INDEX") || in.accept("KEY")) {
      return new AlterAction.RenameKey(in.identifier(), newName());
    }
    in.acceptAny("TO", "AS", "=");
    return new AlterAction.RenameTo(reader.name());
  }

  private String newName() {
    in.expect("TO");
    return in.identifier();
  }

  private AlterAction convert() {
    in.expect("TO");
    List<SchemaOption> target = reader.repeated(options::characterSetOrCollation);
    if (target.isEmpty()) {
      throw in.error("expected CHARACTER SET");
    }
    return new AlterAction.ConvertTo(target);
  }

  private AlterAction storageAction() {
    AlterAction.StorageAction action =
        reader
            .acceptOneOf(AlterAction.StorageAction.class)
            .orElseThrow(
                () ->
                    in.error("expected an action such as ADD, DROP or MODIFY, or a table option"));
    if (action == AlterAction.StorageAction.ORDER_BY) {
      do {
        reader.name();
        in.acceptAny("ASC", "DESC");
      } while (in.accept(","));
    }
    return action;
  }
}
