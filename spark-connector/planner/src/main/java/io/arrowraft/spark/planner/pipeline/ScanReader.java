package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.source.ArrowColumns;
import io.arrowraft.coprocessor.engine.source.BatchReader;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.read.ReadBatch;
import io.arrowraft.coprocessor.read.TableReader;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.arrow.vector.FieldVector;

/** Copies the Arrow batches of a scan into vectors. Only one thread reads at a time. */
final class ScanReader implements BatchReader, AutoCloseable {
  private final TableReader reader;
  private final PipelineHost host;
  private final HeapAllocator memory;
  private final Lock lock = new ReentrantLock();
  private ReadBatch batch = new ReadBatch(List.of(), 0);
  private int taken;
  private long batches;
  private long reservedBytes;

  /** Whether the scan is complete or has failed. The failure goes to one thread only. */
  private boolean ended;

  ScanReader(TableReader reader, PipelineHost host, HeapAllocator memory) {
    this.reader = reader;
    this.host = host;
    this.memory = memory;
  }

  @Override
  public boolean read(RowBatch target) {
    try {
      lock.lockInterruptibly();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CancellationException("Interrupted while waiting for a batch");
    }
    try {
      while (!ended && taken == batch.rowCount()) {
        ended = true;
        reader.next().ifPresent(this::begin);
      }
      target.count = ended ? 0 : Math.min(RowBatch.ROWS_MAX, batch.rowCount() - taken);
      for (int c = 0; !ended && c < target.columns.length; c++) {
        ArrowColumns.copy(
            batch.vectors().get(c),
            batch.dictionaries().get(c),
            taken,
            target.count,
            target.columns[c]);
      }
      taken += target.count;
      return !ended;
    } finally {
      lock.unlock();
    }
  }

  private void begin(ReadBatch next) {
    host.onReceived(next.rowCount());
    // A second batch shows that the result is long, so that the stores send batches ahead.
    long bytes =
        ++batches == 1
            ? 0
            : host.batchesInFlight()
                * next.vectors().stream().mapToLong(FieldVector::getBufferSize).sum();
    if (bytes > reservedBytes) {
      memory.reserve(bytes - reservedBytes);
      reservedBytes = bytes;
    }
    batch = next;
    taken = 0;
    ended = false;
  }

  @Override
  public void close() {
    reader.close();
    memory.release(reservedBytes);
    reservedBytes = 0;
  }
}
