package io.arrowraft.cli.sql;

import io.arrowraft.cli.sql.ResultPrinter.Format;
import io.arrowraft.cli.sql.StatementSplitter.Statement;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightEndpoint;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightServer;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.NoOpFlightProducer;
import org.apache.arrow.flight.Result;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Loads the shell's classes for the JVM's class archive. It queries a server that always returns
 * the same row, because a real SQL server would add Spark's classes to the archive.
 */
public final class ShellTraining {
  private static final String HOST = "127.0.0.1";
  private static final Schema SCHEMA =
      new Schema(List.of(Field.nullable("value", ArrowType.Utf8.INSTANCE)));

  private ShellTraining() {}

  public static void run() throws IOException, InterruptedException {
    try (BufferAllocator allocator = new RootAllocator();
        FlightServer server =
            FlightServer.builder(
                    allocator, Location.forGrpcInsecure(HOST, 0), new OneRow(allocator))
                .build()
                .start();
        SqlConnection connection =
            SqlConnection.open(
                new SqlConnection.Server(HOST, server.getPort(), false, Optional.empty()),
                "root",
                "",
                Optional.empty())) {
      StatementRunner.start(connection, Format.table, new PrintWriter(Writer.nullWriter()))
          .run(new Statement("SELECT NULL", 1, false));
    }
  }

  private static final class OneRow extends NoOpFlightProducer {
    private final BufferAllocator allocator;

    OneRow(BufferAllocator allocator) {
      this.allocator = allocator;
    }

    @Override
    public void doAction(CallContext context, Action action, StreamListener<Result> listener) {
      listener.onNext(new Result(new byte[0]));
      listener.onCompleted();
    }

    @Override
    public FlightInfo getFlightInfo(CallContext context, FlightDescriptor descriptor) {
      FlightEndpoint endpoint = new FlightEndpoint(new Ticket(new byte[0]));
      return new FlightInfo(SCHEMA, descriptor, List.of(endpoint), -1, -1);
    }

    @Override
    public void getStream(CallContext context, Ticket ticket, ServerStreamListener listener) {
      try (VectorSchemaRoot row = VectorSchemaRoot.create(SCHEMA, allocator)) {
        row.allocateNew();
        row.setRowCount(1);
        listener.start(row);
        listener.putNext();
      }
      listener.completed();
    }
  }
}
