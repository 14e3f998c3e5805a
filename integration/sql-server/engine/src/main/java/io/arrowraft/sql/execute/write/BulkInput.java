package io.arrowraft.sql.execute.write;

import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.rows.TableWriteBatch;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.spi.BulkWriter;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.function.Consumer;

/** Supplies ingested rows to a {@link BulkWriter}, within the limits of their statement. */
record BulkInput(StatementContext context, TableSchema table, IngestedRows rows)
    implements BulkWriter.Input {
  @Override
  public List<Long> stage(StageWriter writer) {
    context.reserve(BulkWriter.MEMORY_BYTES);
    rows.forEach(Long.MAX_VALUE, row -> context.await(writer.add(row)));
    return context.await(writer.finish());
  }

  @Override
  public void forEach(Consumer<Object[]> sink) {
    context.reserve(BulkWriter.MEMORY_BYTES);
    TableWriteBatch rules = new StatementWriter(context, table, /* ignore= */ false).batch();
    // The sink validates rows only in batches, where it cannot name the invalid one.
    rows.forEach(Long.MAX_VALUE, row -> rules.complete(rules.draft(row), 1), sink);
  }

  @Override
  public long count() {
    return rows.count();
  }

  @Override
  public void checkCancelled() {
    context.checkCancelled();
  }
}
