package io.arrowraft.spark.write;

import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.write.transaction.RowTransaction;
import io.arrowraft.spark.write.transaction.StreamBatch;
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
import org.apache.spark.sql.execution.streaming.runtime.StreamExecution;
import org.apache.spark.sql.streaming.OutputMode;
import org.apache.spark.sql.types.StructType;

/**
 * The write of one micro-batch. The stream's commit marker is committed together with the batch's
 * rows, so that a replay after a crash is detected and writes nothing; see {@link StreamBatch} for
 * the rules. Confined to the stream's thread.
 */
final class TikvStreamingWrite
    implements StreamingWrite, TargetReads.Holder, CollatedUpsertLayout.Holder {
  /** The local property of a stream's thread that contains the micro-batch number. */
  private static final String BATCH_ID = "streaming.sql.batchId";

  private final WriteTarget target;
  private final TikvBatchWrite batch;
  private final StreamExecution query;
  private final StreamColumns columns;

  /** Reduces the batch to the last version of each key. Null unless the write is an upsert. */
  private final StreamUpserts upserts;

  /** Whether a transaction is in progress. */
  private boolean open;

  TikvStreamingWrite(WriteTarget target, TikvBatchWrite batch, LogicalWriteInfo info) {
    this.target = target;
    this.batch = batch;
    this.query = query(info.queryId()).orElseThrow(TikvStreamingWrite::needsMicroBatches);
    StructType rows = info.schema();
    this.columns =
        StreamColumns.of(
            target.mapping(), rows, StreamUpserts.sequenceColumn(target, rows), batch.supplied());
    this.upserts =
        batch.kind() instanceof WriteKind.Upsert
            ? StreamUpserts.of(target, rows, query.outputMode().equals(OutputMode.Update()))
            : null;
  }

  /**
   * Returns the output mode of the stream with this id, or empty if there is no such stream. Spark
   * does not pass the mode to a sink.
   */
  static Optional<OutputMode> outputMode(String queryId) {
    return query(queryId).map(StreamExecution::outputMode);
  }

  private static Optional<StreamExecution> query(String queryId) {
    return SparkSession.active().sharedState().activeStreamingQueries().values().stream()
        .filter(query -> query.id().toString().equals(queryId))
        .findAny();
  }

  static RuntimeException needsMicroBatches() {
    return TikvException.of(
        TikvException.Code.UNSUPPORTED,
        "Streaming writes require micro-batch execution. Use a trigger other than Continuous.");
  }

  @Override
  public TargetReads targetReads() {
    return batch.targetReads();
  }

  @Override
  public Optional<CollatedUpsertLayout> collatedLayout() {
    return batch.collatedLayout();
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
                batch.planWriteSets(info, timestamp),
                identify(Long.parseLong(number)));
    open = begun.isPresent();
    return new Writers(
        begun.map(rows -> batch.writers(rows, target.mapping().schema())).orElse(null),
        columns,
        upserts);
  }

  private StreamBatch identify(long number) {
    StreamCheckpoint log =
        new StreamCheckpoint(
            query.resolvedCheckpointRoot(), SparkSession.active().sessionState().newHadoopConf());
    return new StreamBatch(
        query.id().toString(),
        number,
        log.fingerprint(number),
        number == 0 ? 0 : log.fingerprint(number - 1),
        query.outputMode().equals(OutputMode.Complete()),
        target.options().acceptedBatch());
  }

  @Override
  public boolean useCommitCoordinator() {
    return batch.useCommitCoordinator();
  }

  @Override
  public void commit(long epochId, WriterCommitMessage[] messages) {
    boolean skipped = !open;
    if (open) {
      batch.commit(messages);
      open = false;
    }
    SinkMetrics.record(epochId, skipped, batch.written());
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
   * Creates the task writers of a micro-batch.
   *
   * @param table null if the batch is already committed; the tasks still run to update the stream's
   *     state
   */
  private record Writers(TikvWriterFactory table, StreamColumns columns, StreamUpserts upserts)
      implements StreamingDataWriterFactory {
    private static final long serialVersionUID = 1L;

    @Override
    public DataWriter<InternalRow> createWriter(int partition, long taskId, long epochId) {
      Optional<TikvDataWriter> writer =
          Optional.ofNullable(table).map(writers -> writers.createWriter(partition, taskId));
      return new Writer(
          writer,
          columns,
          writer.filter(any -> upserts != null).map(out -> upserts.reducer(columns, out::insert)));
    }
  }

  private record Writer(
      Optional<TikvDataWriter> table,
      StreamColumns columns,
      Optional<StreamUpserts.Reducer> reducer)
      implements DataWriter<InternalRow> {
    @Override
    public void write(InternalRow row) {
      if (reducer.isPresent()) {
        reducer.get().add(row);
      } else {
        table.ifPresent(writer -> writer.insert(columns.tableRow(row)));
      }
    }

    @Override
    public WriterCommitMessage commit() {
      reducer.ifPresent(StreamUpserts.Reducer::flush);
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
