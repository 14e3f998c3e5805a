package io.arrowraft.cli.transfer;

import com.google.protobuf.Any;
import io.arrowraft.cli.sql.SqlConnection;
import io.arrowraft.cli.sql.SqlFailure;
import org.apache.arrow.flight.AsyncPutListener;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightClient.ClientStreamListener;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.execution.arrow.ArrowWriter;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.ArrowUtils;

/**
 * Sends rows in one ingestion call. Unlike Flight SQL's own client, it stops as soon as the server
 * reports an error, and cancels the call if it is closed without a commit.
 */
final class IngestionCall implements AutoCloseable {
  private static final int BATCH_BYTES = 1 << 20;

  private final VectorSchemaRoot batch;
  private final ArrowWriter writer;
  private final AsyncPutListener response = new AsyncPutListener();
  private final ClientStreamListener stream;
  private long rows;
  private boolean completed;

  IngestionCall(SqlConnection connection, CommandStatementIngest request, StructType schema) {
    batch =
        VectorSchemaRoot.create(
            ArrowUtils.toArrowSchema(schema, TextValues.ZONE, false), connection.allocator());
    writer = ArrowWriter.create(batch);
    FlightDescriptor command = FlightDescriptor.command(Any.pack(request).toByteArray());
    stream = connection.flight().startPut(command, batch, response);
  }

  /** Adds a row, and returns whether a batch was sent. */
  boolean add(InternalRow row) {
    writer.write(row);
    rows++;
    if (writer.sizeInBytes() < BATCH_BYTES) {
      return false;
    }
    send();
    return true;
  }

  private void send() {
    writer.finish();
    if (response.isCancelled()) {
      awaitResult();
    }
    stream.putNext();
    writer.reset();
  }

  /** Completes the call, waits for the server to commit, and returns the number of rows. */
  long commit() {
    send();
    completed = true;
    stream.completed();
    awaitResult();
    return rows;
  }

  private void awaitResult() {
    try {
      response.getResult();
    } catch (FlightRuntimeException failure) {
      throw SqlFailure.of(failure);
    }
  }

  @Override
  public void close() {
    if (!completed) {
      stream.error(CallStatus.CANCELLED.withDescription("The import failed.").toRuntimeException());
    }
    batch.close();
  }
}
