package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.Optional;

/**
 * The {@code AUTO_INCREMENT} column of a table: an identity column that counts 1, 2, 3 and so on.
 */
public final class AutoIncrement {
  private AutoIncrement() {}

  public static Optional<Column> column(TableSchema table) {
    return table.columns().stream()
        .filter(
            column ->
                table
                    .identityOf(column)
                    .filter(each -> each.start() == 1 && each.step() == 1)
                    .isPresent())
        .filter(column -> !(table.autoId() instanceof AutoId.Random))
        .findFirst();
  }

  /** Returns the next value, which is exact unless another client has reserved values. */
  public static Optional<Long> next(StatementContext context, TableSchema table) {
    return column(table)
        .map(any -> context.await(context.engine().client().tables().nextNumber(table)));
  }
}
