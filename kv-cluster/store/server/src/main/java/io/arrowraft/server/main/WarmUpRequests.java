package io.arrowraft.server.main;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.GetResponse;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawGetResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.threads.Blocking;
import io.arrowraft.server.region.RegionView;
import java.time.Duration;
import java.util.List;

/**
 * Warm-up requests that a store sends to itself before it reports that it is ready. Cold JVM code
 * is about a hundred times slower, and TiKV clients time out after 100 to 200 ms. The requests only
 * read local data.
 */
final class WarmUpRequests {
  private static final RpcMethod<GetRequest, GetResponse> GET =
      RpcMethods.of(TikvGrpc.getKvGetMethod());
  private static final RpcMethod<RawGetRequest, RawGetResponse> RAW_GET =
      RpcMethods.of(TikvGrpc.getRawGetMethod());

  private static final int ROUNDS = 300;

  /**
   * Time limit for the whole warm-up. On a busy machine, clients would arrive before all rounds had
   * finished.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final RpcClient client;
  private final String address;
  private final TimeSource time;

  /**
   * Creates the warm-up client.
   *
   * @param address the store's listen address
   */
  WarmUpRequests(RpcClient client, String address, TimeSource time) {
    this.client = client;
    this.address = address;
    this.time = time;
  }

  /**
   * Sends the requests and waits for the responses, ignoring their content.
   *
   * @param regions the store's regions; the requests target one that the store leads, if there is
   *     one
   */
  void run(List<RegionView> regions) {
    Context context =
        regions.stream()
            .filter(RegionView::isLeader)
            .findFirst()
            .map(WarmUpRequests::contextOf)
            .orElse(Context.getDefaultInstance());
    GetRequest get =
        GetRequest.newBuilder()
            .setContext(context)
            .setKey(key(context))
            .setVersion(Timestamps.MAX)
            .build();
    RawGetRequest rawGet =
        RawGetRequest.newBuilder().setContext(context).setKey(key(context)).build();
    Deadline end = Deadline.after(TIMEOUT, time);
    try {
      for (int round = 0; round < ROUNDS && !end.isExpired(time); round++) {
        await(GET, get);
        await(RAW_GET, rawGet);
      }
    } catch (RpcException slow) {
      // Warm-up is best-effort. On a busy machine, the first client requests are simply slower.
      return;
    }
  }

  private <Q, R> void await(RpcMethod<Q, R> method, Q request) {
    Blocking.await(
        client.call(address, method, request, TIMEOUT),
        TIMEOUT.multipliedBy(2),
        () -> new RpcException(RpcStatus.DEADLINE_EXCEEDED, "A warm-up request timed out."));
  }

  private static Context contextOf(RegionView view) {
    return Context.newBuilder()
        .setRegionId(view.region().getId())
        .setRegionEpoch(view.region().getRegionEpoch())
        .setPeer(view.peer())
        .build();
  }

  private static ByteString key(Context context) {
    return ByteString.copyFromUtf8("first call to region " + context.getRegionId());
  }
}
