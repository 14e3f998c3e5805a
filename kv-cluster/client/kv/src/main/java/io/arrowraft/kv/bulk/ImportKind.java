package io.arrowraft.kv.bulk;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.proto.importsst.ImportSSTGrpc;
import io.arrowraft.proto.importsst.Pair;
import io.arrowraft.proto.importsst.RawWriteBatch;
import io.arrowraft.proto.importsst.RawWriteRequest;
import io.arrowraft.proto.importsst.RawWriteResponse;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.importsst.WriteBatch;
import io.arrowraft.proto.importsst.WriteRequest;
import io.arrowraft.proto.importsst.WriteResponse;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.util.List;

/**
 * The parts of the import protocol that differ between the raw and the transactional key space.
 *
 * @param <Q> request message type of the upload stream
 * @param <R> response type of the upload stream
 */
interface ImportKind<Q, R> {
  KeySpace space();

  RpcMethod<Q, R> method();

  Q begin(SSTMeta meta);

  Q batch(List<KeyValue> pairs);

  List<SSTMeta> metas(R response);

  /**
   * Returns the number of imported pairs that an SST file contains, according to its metadata.
   * Returns 0 for a file that only holds the long values of pairs counted in another file.
   */
  long pairsOf(SSTMeta meta);

  private static List<Pair> pairs(List<KeyValue> pairs) {
    return pairs.stream()
        .map(
            pair ->
                Pair.newBuilder()
                    .setKey(Wire.of(pair.key()))
                    .setValue(Wire.of(pair.value()))
                    .build())
        .toList();
  }

  /** Imports transactional keys, all with the same commit timestamp. */
  record Transactional(long commitTimestamp) implements ImportKind<WriteRequest, WriteResponse> {
    private static final RpcMethod<WriteRequest, WriteResponse> WRITE =
        RpcMethods.of(ImportSSTGrpc.getWriteMethod());

    @Override
    public KeySpace space() {
      return KeySpace.TRANSACTIONAL;
    }

    @Override
    public RpcMethod<WriteRequest, WriteResponse> method() {
      return WRITE;
    }

    @Override
    public WriteRequest begin(SSTMeta meta) {
      return WriteRequest.newBuilder().setMeta(meta).build();
    }

    @Override
    public WriteRequest batch(List<KeyValue> pairs) {
      return WriteRequest.newBuilder()
          .setBatch(
              WriteBatch.newBuilder()
                  .setCommitTs(commitTimestamp)
                  .addAllPairs(ImportKind.pairs(pairs)))
          .build();
    }

    @Override
    public List<SSTMeta> metas(WriteResponse response) {
      return response.getMetasList();
    }

    @Override
    public long pairsOf(SSTMeta meta) {
      // Every pair has a record in the write column family; the other file only holds long values.
      return meta.getCfName().equals("write") ? meta.getTotalKvs() : 0;
    }
  }

  /** Imports raw keys. */
  record Raw() implements ImportKind<RawWriteRequest, RawWriteResponse> {
    private static final RpcMethod<RawWriteRequest, RawWriteResponse> RAW_WRITE =
        RpcMethods.of(ImportSSTGrpc.getRawWriteMethod());

    @Override
    public KeySpace space() {
      return KeySpace.RAW;
    }

    @Override
    public RpcMethod<RawWriteRequest, RawWriteResponse> method() {
      return RAW_WRITE;
    }

    @Override
    public RawWriteRequest begin(SSTMeta meta) {
      return RawWriteRequest.newBuilder().setMeta(meta).build();
    }

    @Override
    public RawWriteRequest batch(List<KeyValue> pairs) {
      return RawWriteRequest.newBuilder()
          .setBatch(RawWriteBatch.newBuilder().addAllPairs(ImportKind.pairs(pairs)))
          .build();
    }

    @Override
    public List<SSTMeta> metas(RawWriteResponse response) {
      return response.getMetasList();
    }

    @Override
    public long pairsOf(SSTMeta meta) {
      return meta.getTotalKvs();
    }
  }
}
