package io.arrowraft.sql.replicate.schema;

import io.arrowraft.sql.parser.tree.ddl.AlterAction;
import io.arrowraft.sql.parser.tree.ddl.AlterTable;
import io.arrowraft.sql.parser.tree.ddl.CharacterSetClause;
import io.arrowraft.sql.parser.tree.ddl.CollateClause;
import io.arrowraft.sql.parser.tree.ddl.ColumnDeclaration;
import io.arrowraft.sql.parser.tree.ddl.ColumnType;
import io.arrowraft.sql.parser.tree.ddl.DdlClause;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Finds the character sets that the source's DDL names. The binlog encodes strings in them. */
final class DeclaredCharacterSets {
  static final String UTF8MB4 = "utf8mb4";
  static final String UTF8MB3 = "utf8mb3";

  private DeclaredCharacterSets() {}

  /**
   * Returns the character sets of the {@code CHARACTER SET} and {@code COLLATE} clauses, in order.
   */
  static List<String> in(List<? extends DdlClause> clauses) {
    List<String> names = new ArrayList<>();
    for (DdlClause clause : clauses) {
      if (clause instanceof CharacterSetClause characterSet) {
        names.add(ofName(characterSet.name()));
      } else if (clause instanceof CollateClause collation) {
        names.add(ofName(collation.name()));
      }
    }
    return names;
  }

  /** Returns the character sets that a column names, also by a type such as {@code NCHAR}. */
  static List<String> of(ColumnDeclaration column) {
    boolean national =
        column.type().is(ColumnType.Name.NCHAR) || column.type().is(ColumnType.Name.NVARCHAR);
    return national ? List.of(UTF8MB3) : in(column.attributes());
  }

  /** Returns the character sets that a statement gives to its table or to columns. */
  static List<String> of(AlterTable statement) {
    List<String> names = new ArrayList<>(in(statement.options()));
    DdlClause.all(statement.actions(), AlterAction.ConvertTo.class)
        .forEach(conversion -> names.addAll(in(conversion.target())));
    DdlClause.all(statement.declaredElements(), ColumnDeclaration.class)
        .forEach(column -> names.addAll(of(column)));
    return names;
  }

  /** Returns the standard name of a character set, or that of a collation: utf8mb3 for utf8_bin. */
  static String ofName(String name) {
    String prefix = name.toLowerCase(Locale.ROOT).split("_", 2)[0];
    return prefix.equals("utf8") ? UTF8MB3 : prefix;
  }
}
