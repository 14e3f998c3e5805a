package io.arrowraft.sql.flight;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.result.RowStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.vector.FieldVector;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.StructType;

/**
 * The rows that a client sends in a {@code DoPut} call: the arguments of a statement, or data to
 * ingest. Used by one thread at a time, except for {@link #abort}.
 */
final class Upload implements RowStream {
  private final FlightStream stream;
  private final FlightResources resources;
  private final List<ArrowColumn> columns = new ArrayList<>();
  private StructType schema = new StructType();
  private boolean ended;
  private int position;
  private int batchRows;

  // Guarded by this object's monitor.
  private Thread waiting;
  private RuntimeException abortReason;

  Upload(FlightStream stream, FlightResources resources) {
    this.stream = stream;
    this.resources = resources;
  }

  /** Waits for the first message, which contains the command. */
  void awaitCommand() {
    await(stream::getDescriptor);
  }

  /** Waits for the first batch or the end of the stream, after which the schema is known. */
  Upload start() {
    nextBatch();
    if (stream.hasRoot()) {
      for (FieldVector vector : stream.getRoot().getFieldVectors()) {
        ArrowColumn column = ArrowColumn.of(vector, stream.getDictionaryProvider());
        columns.add(column);
        schema = schema.add(vector.getName(), column.type(), vector.getField().isNullable());
      }
    }
    return this;
  }

  StructType schema() {
    return schema;
  }

  /** Returns the size of the current batch. */
  long batchBytes() {
    return ended
        ? 0
        : stream.getRoot().getFieldVectors().stream().mapToLong(FieldVector::getBufferSize).sum();
  }

  /** Returns the average size of a row of the current batch. */
  long rowBytes() {
    return batchBytes() / Math.max(batchRows, 1);
  }

  @Override
  public InternalRow next() {
    while (position == batchRows) {
      if (ended) {
        return null;
      }
      nextBatch();
    }
    Object[] values = new Object[columns.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = columns.get(i).get(position);
    }
    position++;
    return new GenericInternalRow(values);
  }

  /** Returns the next row as the arguments of a statement, or null after the last one. */
  List<SqlValue> nextArguments() {
    InternalRow row = next();
    if (row == null) {
      return null;
    }
    List<SqlValue> arguments = new ArrayList<>(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      arguments.add(new SqlValue(row.get(i, columns.get(i).type()), columns.get(i).type()));
    }
    return arguments;
  }

  private void nextBatch() {
    ended = !await(stream::next);
    position = 0;
    batchRows = ended ? 0 : stream.getRoot().getRowCount();
  }

  /** Adds a timeout to a method of the stream, which only an interrupt can stop. */
  private <T> T await(Supplier<T> blocking) {
    setWaiting(Thread.currentThread());
    Future<?> timeout =
        resources
            .timer()
            .schedule(this::timeOut, resources.transferTimeout().toNanos(), TimeUnit.NANOSECONDS);
    try {
      return blocking.get();
    } finally {
      timeout.cancel(false);
      setWaiting(null);
    }
  }

  private synchronized void setWaiting(Thread thread) {
    waiting = null;
    if (abortReason != null) {
      Thread.interrupted();
      throw abortReason;
    }
    waiting = thread;
  }

  private void timeOut() {
    abort(
        SqlError.STATEMENT_TIMEOUT.exception(
            "The statement failed because the client sent no data within flight.transfer-timeout."));
  }

  /** Makes the current and every later wait for the client fail. */
  synchronized void abort(RuntimeException reason) {
    abortReason = reason;
    if (waiting != null) {
      waiting.interrupt();
    }
  }

  @Override
  public void close() {
    // Flight closes the stream when the call completes.
  }
}
