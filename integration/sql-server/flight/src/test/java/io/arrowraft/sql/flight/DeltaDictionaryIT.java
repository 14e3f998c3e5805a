package io.arrowraft.sql.flight;

import static io.arrowraft.sql.flight.FlightTestClient.ALLOCATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.arrow.flight.impl.Flight.FlightData;
import org.apache.arrow.flight.impl.Flight.FlightDescriptor;
import org.apache.arrow.flight.impl.Flight.PutResult;
import org.apache.arrow.flight.impl.FlightServiceGrpc;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest.TableDefinitionOptions;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.VectorUnloader;
import org.apache.arrow.vector.ipc.WriteChannel;
import org.apache.arrow.vector.ipc.message.ArrowDictionaryBatch;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.ipc.message.IpcOption;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.DictionaryEncoding;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.Test;

/** Sends raw messages, because Flight's Java client cannot send a delta. */
final class DeltaDictionaryIT {
  private static final ArrowType.Int INT = new ArrowType.Int(32, true);

  @Test
  void rejectsADeltaButAcceptsAReplacement() throws Exception {
    try (TestSession sql = SqlFixture.session()) {
      sql.run("CREATE TABLE t (c INT)");
      assertThatThrownBy(() -> ingest(sql.namespace(), true))
          .hasMessageContaining("Delta dictionaries");
      ingest(sql.namespace(), false);
      assertThat(sql.rows("SELECT c FROM t ORDER BY c")).containsExactly("10", "20");
    }
  }

  /** Sends the dictionaries [10] and [20], each followed by the index 0. */
  private static void ingest(String namespace, boolean delta) throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", FlightTestClient.SERVER.port())
            .usePlaintext()
            .build();
    try {
      Outcome outcome = new Outcome(new CompletableFuture<>());
      StreamObserver<FlightData> upload = FlightServiceGrpc.newStub(channel).doPut(outcome);
      upload.onNext(start(namespace));
      upload.onNext(message(10, true, false));
      upload.onNext(message(0, false, false));
      upload.onNext(message(20, true, delta));
      upload.onNext(message(0, false, false));
      upload.onCompleted();
      outcome.done().get(1, TimeUnit.MINUTES);
    } finally {
      channel.shutdownNow();
    }
  }

  private static FlightData start(String namespace) {
    CommandStatementIngest command =
        CommandStatementIngest.newBuilder()
            .setSchema(namespace)
            .setTable("t")
            .setTableDefinitionOptions(
                TableDefinitionOptions.newBuilder()
                    .setIfExists(
                        TableDefinitionOptions.TableExistsOption.TABLE_EXISTS_OPTION_APPEND))
            .build();
    Field field =
        new Field("c", new FieldType(true, INT, new DictionaryEncoding(1, false, INT)), null);
    return FlightData.newBuilder()
        .setFlightDescriptor(
            FlightDescriptor.newBuilder()
                .setType(FlightDescriptor.DescriptorType.CMD)
                .setCmd(Any.pack(command).toByteString()))
        .setDataHeader(
            ByteString.copyFrom(
                MessageSerializer.serializeMetadata(new Schema(List.of(field)), IpcOption.DEFAULT)))
        .build();
  }

  private static FlightData message(int value, boolean dictionary, boolean delta)
      throws IOException {
    try (IntVector vector = new IntVector("c", ALLOCATOR)) {
      vector.setSafe(0, value);
      vector.setValueCount(1);
      try (ArrowRecordBatch batch =
          new VectorUnloader(VectorSchemaRoot.of(vector)).getRecordBatch()) {
        ByteString.Output body = ByteString.newOutput();
        MessageSerializer.writeBatchBuffers(new WriteChannel(Channels.newChannel(body)), batch);
        return FlightData.newBuilder()
            .setDataHeader(
                ByteString.copyFrom(
                    MessageSerializer.serializeMetadata(
                        dictionary ? new ArrowDictionaryBatch(1, batch, delta) : batch,
                        IpcOption.DEFAULT)))
            .setDataBody(body.toByteString())
            .build();
      }
    }
  }

  private record Outcome(CompletableFuture<Void> done) implements StreamObserver<PutResult> {
    @Override
    public void onNext(PutResult count) {}

    @Override
    public void onError(Throwable failure) {
      done.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      done.complete(null);
    }
  }
}
