package io.arrowraft.spark.statement;

import io.arrowraft.spark.cluster.RowTransaction;
import io.arrowraft.spark.error.TikvException;
import io.arrowraft.spark.write.TikvDataWriter;
import io.arrowraft.spark.write.TikvWriterFactory;
import io.arrowraft.spark.write.WriteMetrics;
import io.arrowraft.spark.write.WrittenRows;
import java.util.Optional;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;
import org.apache.spark.sql.streaming.OutputMode;

/**
 * The write of one micro-batch. Its number commits with its rows, under the id that the stream has
 * in its checkpoint; so one that Spark runs again after a crash is known, and writes nothing.
 * Belongs to the stream's thread.
 */
final class TikvStreamingWrite implements StreamingWrite {
  /** The property of a stream's thread with the number of its micro-batch. */
  private static final String BATCH_ID = "streaming.sql.batchId";

  private final WriteTarget target;
  private final TikvBatchWrite batch;
  private final String stream;
  private final StreamColumns columns;

  /** Whether a transaction has begun and not ended. */
  private boolean open;

  TikvStreamingWrite(WriteTarget target, TikvBatchWrite batch, LogicalWriteInfo info) {
    this.target = target;
    this.batch = batch;
    this.stream = info.queryId();
    this.columns = StreamColumns.of(target.schema(), info.schema());
  }

  /** That of the stream with this id; empty if there is none. Spark does not tell it to a sink. */
  static Optional<OutputMode> outputMode(String queryId) {
    return SparkSession.active().sharedState().activeStreamingQueries().values().stream()
        .filter(query -> query.id().toString().equals(queryId))
        .map(query -> query.outputMode())
        .findAny();
  }

  static RuntimeException needsMicroBatches() {
    return TikvException.of(
        TikvException.Code.UNSUPPORTED,
        "a stream writes to a table in micro-batches; use a trigger other than Continuous");
  }

  @Override
  public StreamingDataWriterFactory createStreamingWriterFactory(PhysicalWriteInfo info) {
    String number = SparkSession.active().sparkContext().getLocalProperty(BATCH_ID);
    if (number == null) {
      throw needsMicroBatches();
    }
    long timestamp = target.start(false);
    Optional<RowTransaction> begun =
        target
            .cluster()
            .writeOnce(
                target.schema(),
                timestamp,
                batch.planShares(info, timestamp),
                stream,
                Long.parseLong(number));
    open = begun.isPresent();
    return new Writers(begun.map(batch::writers).orElse(null), columns);
  }

  @Override
  public boolean useCommitCoordinator() {
    return batch.useCommitCoordinator();
  }

  @Override
  public void commit(long epochId, WriterCommitMessage[] messages) {
    if (open) {
      batch.commit(messages);
      open = false;
    }
  }

  @Override
  public void abort(long epochId, WriterCommitMessage[] messages) {
    if (open) {
      open = false;
      batch.abort(messages);
    }
  }

  @Override
  public String toString() {
    return target.description();
  }

  /**
   * @param table null if the rows are there already; tasks still run, for the stream's state
   */
  private record Writers(TikvWriterFactory table, StreamColumns columns)
      implements StreamingDataWriterFactory {
    private static final long serialVersionUID = 1L;

    @Override
    public DataWriter<InternalRow> createWriter(int partition, long taskId, long epochId) {
      return new Writer(
          Optional.ofNullable(table).map(writers -> writers.createWriter(partition, taskId)),
          columns);
    }
  }

  private record Writer(Optional<TikvDataWriter> table, StreamColumns columns)
      implements DataWriter<InternalRow> {
    @Override
    public void write(InternalRow row) {
      table.ifPresent(writer -> writer.insert(columns.tableRow(row)));
    }

    @Override
    public WriterCommitMessage commit() {
      return table.map(TikvDataWriter::commit).orElse(WrittenRows.NONE);
    }

    @Override
    public void abort() {
      table.ifPresent(TikvDataWriter::abort);
    }

    @Override
    public void close() {
      table.ifPresent(TikvDataWriter::close);
    }

    @Override
    public CustomTaskMetric[] currentMetricsValues() {
      return table
          .map(TikvDataWriter::currentMetricsValues)
          .orElseGet(() -> WriteMetrics.ofTask(0));
    }
  }
}
