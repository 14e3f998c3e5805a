package io.arrowraft.sql.bind.analysis;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.spark.planner.ddl.ViewConditions;
import io.arrowraft.sql.catalog.StoredRelation;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Checks the Spark SQL that was stored for a view in MySQL's dialect. It has the view's meaning
 * only for the column types that it was derived from: {@code WHERE code = 7} compares integers in
 * both dialects, but only MySQL's compares doubles once {@code code} is a {@code VARCHAR}.
 */
final class TranslatedViews {
  private TranslatedViews() {}

  /** Fails if a column or another view that the view reads has changed since its creation. */
  static void requireCurrent(TableName name, ViewDefinition view, Relations relations) {
    for (ViewConditions.Input input :
        ViewConditions.of(view).map(ViewConditions::inputs).orElse(List.of())) {
      StoredRelation current =
          relations.stored(input.relation(), OptionalLong.empty(), Privilege.SELECT);
      if (!signature(current, input).equals(Optional.of(input.signature()))) {
        throw SqlError.UNSUPPORTED.exception(
            "Cannot read view %s in Spark SQL: %s has changed since the view was created. Re-create the view.",
            name, input.describe());
      }
    }
  }

  private static Optional<String> signature(StoredRelation current, ViewConditions.Input input) {
    return current instanceof StoredRelation.OfTable table
        ? table.schema().column(input.column()).map(ViewConditions::signatureOf)
        : Optional.of(ViewConditions.signatureOf(((StoredRelation.OfView) current).definition()));
  }
}
