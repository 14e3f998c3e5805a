package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.ChecksumAlgorithm;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.KeyRange;
import io.arrowraft.proto.kvrpcpb.KvPair;
import io.arrowraft.proto.kvrpcpb.RawBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchGetResponse;
import io.arrowraft.proto.kvrpcpb.RawBatchScanRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchScanResponse;
import io.arrowraft.proto.kvrpcpb.RawChecksumRequest;
import io.arrowraft.proto.kvrpcpb.RawChecksumResponse;
import io.arrowraft.proto.kvrpcpb.RawGetKeyTTLRequest;
import io.arrowraft.proto.kvrpcpb.RawGetKeyTTLResponse;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawGetResponse;
import io.arrowraft.proto.kvrpcpb.RawScanRequest;
import io.arrowraft.proto.kvrpcpb.RawScanResponse;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.raw.RawChecksum;
import io.arrowraft.server.raw.RawPair;
import io.arrowraft.server.raw.RawReads;
import io.arrowraft.server.raw.RawScan;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.txn.ResponseTooLargeException;
import io.arrowraft.server.txn.SnapshotReads;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.txn.RawValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Handles raw key-value read requests. */
final class RawReadRequests {
  private final RequestGate gate;
  private final RequestResponder responder;
  private final SnapshotReads reads;
  private final LargeScans largeScans;

  RawReadRequests(
      RequestGate gate, RequestResponder responder, SnapshotReads reads, LargeScans largeScans) {
    this.largeScans = largeScans;
    this.gate = gate;
    this.responder = responder;
    this.reads = reads;
  }

  CompletionStage<RawGetResponse> get(RawGetRequest request, RpcCall call) {
    ErrorResponseFactory<RawGetResponse> form =
        ErrorResponseFactory.raw(
            error -> RawGetResponse.newBuilder().setRegionError(error).build(),
            error -> RawGetResponse.newBuilder().setError(error).build());
    return read(
        request.getContext(),
        request.getCf(),
        call,
        form,
        family -> {
          byte[] key = gate.probe(request.getKey());
          return snapshot -> {
            Optional<RawValue> found = RawReads.get(snapshot, family, key, gate.nowSeconds());
            RawGetResponse.Builder response = RawGetResponse.newBuilder();
            found.ifPresentOrElse(
                value -> response.setValue(wrap(value.value())), () -> response.setNotFound(true));
            return response.build();
          };
        });
  }

  /** Computes a checksum of raw key ranges with CRC64-XOR, the protocol's only algorithm. */
  CompletionStage<RawChecksumResponse> checksum(RawChecksumRequest request, RpcCall call) {
    ErrorResponseFactory<RawChecksumResponse> form =
        ErrorResponseFactory.raw(
            error -> RawChecksumResponse.newBuilder().setRegionError(error).build(),
            error -> RawChecksumResponse.newBuilder().setError(error).build());
    return read(
        request.getContext(),
        "",
        call,
        form,
        family -> {
          if (request.getAlgorithm() != ChecksumAlgorithm.Crc64_Xor) {
            throw new InvalidStoreRequestException(
                "Checksum algorithm "
                    + request.getAlgorithmValue()
                    + " is not supported. Use Crc64_Xor.");
          }
          List<io.arrowraft.keys.KeyRange> ranges = new ArrayList<>();
          for (KeyRange range : request.getRangesList()) {
            ranges.add(
                io.arrowraft.keys.KeyRange.of(
                    gate.rawBound(range.getStartKey()), gate.rawBound(range.getEndKey())));
          }
          return snapshot -> {
            RawChecksum sum =
                RawChecksum.of(
                    snapshot, ranges, gate.api().version(), gate.nowSeconds(), call::isCancelled);
            return RawChecksumResponse.newBuilder()
                .setChecksum(sum.checksum())
                .setTotalKvs(sum.pairs())
                .setTotalBytes(sum.bytes())
                .build();
          };
        });
  }

  CompletionStage<RawGetKeyTTLResponse> getKeyTtl(RawGetKeyTTLRequest request, RpcCall call) {
    ErrorResponseFactory<RawGetKeyTTLResponse> form =
        ErrorResponseFactory.raw(
            error -> RawGetKeyTTLResponse.newBuilder().setRegionError(error).build(),
            error -> RawGetKeyTTLResponse.newBuilder().setError(error).build());
    return read(
        request.getContext(),
        request.getCf(),
        call,
        form,
        family -> {
          byte[] key = gate.storedRawKey(request.getKey());
          return snapshot -> {
            long now = gate.nowSeconds();
            RawGetKeyTTLResponse.Builder response = RawGetKeyTTLResponse.newBuilder();
            RawReads.get(snapshot, family, key, now)
                .ifPresentOrElse(
                    value -> response.setTtl(value.ttlSeconds(now)),
                    () -> response.setNotFound(true));
            return response.build();
          };
        });
  }

  CompletionStage<RawBatchGetResponse> batchGet(RawBatchGetRequest request, RpcCall call) {
    ErrorResponseFactory<RawBatchGetResponse> form =
        ErrorResponseFactory.raw(
            error -> RawBatchGetResponse.newBuilder().setRegionError(error).build(),
            error -> RawBatchGetResponse.newBuilder().addPairs(errorPair(error)).build());
    return read(
        request.getContext(),
        request.getCf(),
        call,
        form,
        family -> {
          List<byte[]> keys = request.getKeysList().stream().map(gate::storedRawKey).toList();
          return snapshot ->
              RawBatchGetResponse.newBuilder()
                  .addAllPairs(
                      pairs(
                          RawReads.batchGet(
                              snapshot, family, keys, gate.nowSeconds(), gate.responseBytesMax())))
                  .build();
        });
  }

  CompletionStage<RawScanResponse> scan(RawScanRequest request, RpcCall call) {
    ErrorResponseFactory<RawScanResponse> form =
        ErrorResponseFactory.raw(
            error -> RawScanResponse.newBuilder().setRegionError(error).build(),
            error -> RawScanResponse.newBuilder().addKvs(errorPair(error)).build());
    return responder.respond(
        form,
        () -> {
          RegionContext region = gate.admitRaw(request.getContext(), call).linearizably();
          ColumnFamily family = family(request.getCf());
          RawScan scan =
              scan(
                  family,
                  gate.rawBound(request.getStartKey()),
                  gate.rawBound(request.getEndKey()),
                  request.getReverse(),
                  RequestGate.limit(request.getLimit()),
                  request.getKeyOnly());
          return largeScans.respond(
              region,
              reads.read(
                  region,
                  call,
                  snapshot ->
                      RawScanResponse.newBuilder()
                          .addAllKvs(pairs(scan.run(snapshot, gate.nowSeconds())))
                          .build()));
        });
  }

  CompletionStage<RawBatchScanResponse> batchScan(RawBatchScanRequest request, RpcCall call) {
    ErrorResponseFactory<RawBatchScanResponse> form =
        ErrorResponseFactory.raw(
            error -> RawBatchScanResponse.newBuilder().setRegionError(error).build(),
            error -> RawBatchScanResponse.newBuilder().addKvs(errorPair(error)).build());
    return read(
        request.getContext(),
        request.getCf(),
        call,
        form,
        family -> {
          List<RawScan> scans = scans(family, request);
          return snapshot -> batchScan(snapshot, scans);
        });
  }

  private List<RawScan> scans(ColumnFamily family, RawBatchScanRequest request) {
    List<KeyRange> ranges = request.getRangesList();
    List<RawScan> scans = new ArrayList<>(ranges.size());
    for (int i = 0; i < ranges.size(); i++) {
      byte[] start = gate.rawBound(ranges.get(i).getStartKey());
      byte[] end = gate.rawBound(ranges.get(i).getEndKey());
      // Older clients omit the end key, which then means the start of the next range.
      if (end.length == 0 && i + 1 < ranges.size()) {
        end = gate.rawBound(ranges.get(i + 1).getStartKey());
      }
      scans.add(
          scan(
              family,
              start,
              end,
              request.getReverse(),
              RequestGate.limit(request.getEachLimit()),
              request.getKeyOnly()));
    }
    return scans;
  }

  private RawBatchScanResponse batchScan(RegionSnapshot snapshot, List<RawScan> scans) {
    RawBatchScanResponse.Builder response = RawBatchScanResponse.newBuilder();
    long bytes = 0;
    for (RawScan scan : scans) {
      for (KvPair pair : pairs(scan.run(snapshot, gate.nowSeconds()))) {
        bytes += pair.getSerializedSize();
        if (bytes > gate.responseBytesMax()) {
          throw new ResponseTooLargeException("raw batch scan", gate.responseBytesMax());
        }
        response.addKvs(pair);
      }
    }
    return response.build();
  }

  /** Builds a scan. In the protocol, the start key of a descending scan is its upper bound. */
  private RawScan scan(
      ColumnFamily family,
      byte[] from,
      byte[] to,
      boolean descending,
      int limit,
      boolean keysOnly) {
    return descending
        ? new RawScan(family, to, from, true, limit, keysOnly, gate.responseBytesMax())
        : new RawScan(family, from, to, false, limit, keysOnly, gate.responseBytesMax());
  }

  private <R> CompletionStage<R> read(
      Context context,
      String family,
      RpcCall call,
      ErrorResponseFactory<R> form,
      Function<ColumnFamily, Function<RegionSnapshot, R>> work) {
    return responder.respond(
        form,
        () -> {
          RegionContext region = gate.admitRaw(context, call).linearizably();
          return reads.read(region, call, work.apply(family(family)));
        });
  }

  /**
   * Maps a client's column family name to the column family that stores its raw data. Unlike in
   * TiKV, "write" and "lock" are separate from the transactional column families, so raw clients
   * cannot read or corrupt transactional data.
   */
  static ColumnFamily family(String name) {
    return switch (name) {
      case "", "default" -> ColumnFamily.RAW;
      case "write" -> ColumnFamily.RAW_WRITE;
      case "lock" -> ColumnFamily.RAW_LOCK;
      default ->
          throw new InvalidStoreRequestException(
              "Unknown column family '" + name + "' for raw keys. Use default, write or lock.");
    };
  }

  private List<KvPair> pairs(List<RawPair> pairs) {
    return pairs.stream()
        .map(
            pair ->
                KvPair.newBuilder()
                    .setKey(wrap(gate.api().version().plain(pair.key())))
                    .setValue(wrap(pair.value()))
                    .build())
        .toList();
  }

  private static KvPair errorPair(String error) {
    return KvPair.newBuilder().setError(KeyError.newBuilder().setAbort(error)).build();
  }

  static ByteString wrap(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
  }
}
