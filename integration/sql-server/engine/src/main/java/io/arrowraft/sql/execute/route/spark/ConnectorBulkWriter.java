package io.arrowraft.sql.execute.route.spark;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.spark.cluster.ConnectedCluster;
import io.arrowraft.spark.cluster.StagedRows;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.spark.write.transaction.RowTransaction;
import io.arrowraft.spark.write.transaction.TaskWriter;
import io.arrowraft.sql.spi.BulkWriter;
import io.arrowraft.table.TableSchema;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Writes as a Spark job with one task would, but on the calling thread. The rows of a new, replaced
 * or empty table are staged under a new table id, which is then published. Other rows are added in
 * a distributed transaction.
 */
public final class ConnectorBulkWriter implements BulkWriter {
  private static final long STAGE_BUFFER_BYTES = MEMORY_BYTES / 3;

  private final TikvCluster cluster;
  private final AsyncClient client;

  public ConnectorBulkWriter(ConnectedReader reader, AsyncClient client) {
    this.cluster = new ConnectedCluster(reader);
    this.client = client;
  }

  @Override
  public OptionalLong create(
      TableDefinition table, IfExists ifExists, Function<TableSchema, Input> input) {
    try (StagedRows staged = cluster.catalog().stage(table)) {
      Input rows = input.apply(staged.schema());
      fill(staged, rows);
      boolean published = (ifExists == IfExists.REPLACE && staged.replace()) || staged.create();
      return published ? OptionalLong.of(rows.count()) : OptionalLong.empty();
    }
  }

  @Override
  public void append(TableSchema table, Input input) {
    if (!cluster.acceptsImport(table)) {
      appendInTransaction(table, input);
      return;
    }
    try (StagedRows staged = cluster.catalog().stageLike(table)) {
      fill(staged, input);
      staged.append(cluster);
    }
  }

  private void fill(StagedRows staged, Input input) {
    StageWriter writer =
        client.tables().stages().stageWriter(staged.target().state(), STAGE_BUFFER_BYTES);
    staged.seal(input.stage(writer));
    input.checkCancelled();
  }

  private void appendInTransaction(TableSchema table, Input input) {
    RowTransaction transaction = cluster.write(table, cluster.timestamp(), /* writeSets= */ 1);
    try {
      TaskWriter writer = transaction.additions().open(/* task= */ 0, /* attempt= */ 0);
      input.forEach(writer::insert);
      writer.finish();
      input.checkCancelled();
      transaction.commit();
    } catch (RuntimeException | Error failure) {
      transaction.rollback();
      throw failure;
    }
  }
}
