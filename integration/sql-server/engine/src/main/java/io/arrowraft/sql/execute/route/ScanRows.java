package io.arrowraft.sql.execute.route;

import io.arrowraft.coprocessor.engine.QueryProfile.Actuals;
import io.arrowraft.spark.planner.columnar.TikvColumnarReader;
import io.arrowraft.spark.planner.pipeline.PipelineProfile;
import io.arrowraft.spark.planner.scan.TikvScan;
import io.arrowraft.sql.execute.route.analytical.AnalyticalRun;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.session.StatementProfile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import org.apache.arrow.vector.FieldVector;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.vectorized.ColumnarBatch;

/**
 * Reads a connector scan on the statement's thread.
 *
 * <p>A table scan needs no other thread to be parallel: its reader keeps a stream open to each of
 * several regions, and a store sends the next batch only when the reader has taken an earlier one.
 * The tasks of a change query run one after another.
 */
final class ScanRows implements RowStream {
  private final Scan scan;
  private final AnalyticalRun run;
  private final int batchesInFlight;
  private PartitionReaderFactory readers;
  private Iterator<InputPartition> tasks;
  private PartitionReader<?> reader;
  private ColumnarBatch batch;
  private int position;
  private long reservedBytes;
  private long batches;

  /** Null unless the scan is measured. */
  private final Actuals actuals;

  /**
   * @param batchesInFlight how many batches the stores may have sent ahead
   */
  ScanRows(Scan scan, AnalyticalRun run, int batchesInFlight) {
    StatementProfile profile = run.context().profile();
    this.actuals = profile == null ? null : profile.operators().current();
    this.scan = scan;
    this.run = run;
    this.batchesInFlight = batchesInFlight;
  }

  @Override
  public InternalRow next() {
    while (batch == null || position == batch.numRows()) {
      Object next = fetch();
      if (!(next instanceof ColumnarBatch)) {
        return (InternalRow) next;
      }
    }
    return batch.getRow(position++);
  }

  /** Returns the vectors of a table scan's next batch, or null after the last batch. */
  List<FieldVector> nextVectors() {
    return fetch() == null ? null : ((TikvColumnarReader) reader).vectors();
  }

  /** Returns the next batch or row, or null at the end. */
  private Object fetch() {
    batch = null;
    Object next = run.compute(this::read);
    if (next instanceof ColumnarBatch rows) {
      batch = rows;
      position = 0;
      reserveBuffers();
    }
    return next;
  }

  private Object read() {
    if (tasks == null) {
      Batch planned = scan.toBatch();
      readers = planned.createReaderFactory();
      tasks =
          (scan instanceof TikvScan table
                  ? List.of(table.singleTask())
                  : List.of(planned.planInputPartitions()))
              .iterator();
    }
    try {
      while (reader == null || !reader.next()) {
        closeReader();
        if (!tasks.hasNext()) {
          return null;
        }
        InputPartition task = tasks.next();
        reader =
            readers.supportColumnarReads(task)
                ? readers.createColumnarReader(task)
                : readers.createReader(task);
      }
      return reader.get();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /**
   * Charges the statement for the batches in flight, once a second batch shows that the result is
   * long. This limits the direct memory that the open results of slow clients can occupy.
   */
  private void reserveBuffers() {
    if (++batches > 1 && reader instanceof TikvColumnarReader columns) {
      long bytes =
          batchesInFlight * columns.vectors().stream().mapToLong(FieldVector::getBufferSize).sum();
      if (bytes > reservedBytes) {
        run.context().reserve(bytes - reservedBytes);
        reservedBytes = bytes;
      }
    }
  }

  private void closeReader() {
    PartitionReader<?> open = reader;
    reader = null;
    batch = null;
    run.context().release(reservedBytes);
    reservedBytes = 0;
    if (actuals != null && open instanceof TikvColumnarReader columns) {
      PipelineProfile.record(actuals, columns.statistics());
    }
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  boolean isFinished() {
    return reader == null && tasks != null && !tasks.hasNext();
  }

  /** Cancels the streams, which stops the plans in the stores. */
  @Override
  public void close() {
    tasks = List.<InputPartition>of().iterator();
    closeReader();
  }
}
