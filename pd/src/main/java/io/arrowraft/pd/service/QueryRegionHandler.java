package io.arrowraft.pd.service;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.QueryRegionRequest;
import io.arrowraft.proto.pdpb.QueryRegionResponse;
import io.arrowraft.proto.pdpb.RegionResponse;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.limits.PacedStream;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Handles the QueryRegion stream, in which each message is a batch of region lookups. Newer clients
 * use it for all lookups.
 */
final class QueryRegionHandler {
  /** Maximum number of in-flight requests per stream. Clients send one at a time. */
  private static final int REQUESTS_IN_FLIGHT_MAX = 4;

  /** Maximum number of lookups per message. Clients send at most 10,000. */
  private static final int QUERIES_MAX = 50_000;

  private final LeaderState leader;
  private final RegionVisibility visibility;
  private final ClientClassifier clients;

  QueryRegionHandler(LeaderState leader, RegionVisibility visibility, ClientClassifier clients) {
    this.leader = leader;
    this.visibility = visibility;
    this.clients = clients;
  }

  void bind(PdRpcBindings bindings) {
    bindings.service().stream(
        RpcMethods.of(PDGrpc.getQueryRegionMethod()),
        PacedStream.of((responses, call) -> new Requests(responses, call, bindings.loop())));
  }

  private QueryRegionResponse respond(
      QueryRegionRequest request, VisibleRegions regions, RpcCall call) {
    Headers.require(leader, request.getHeader());
    long clusterId = leader.state().clusterId();
    int queries = request.getIdsCount() + request.getKeysCount() + request.getPrevKeysCount();
    if (queries > QUERIES_MAX) {
      throw new RpcException(
          RpcStatus.INVALID_ARGUMENT,
          "The request queries "
              + queries
              + " regions, but the maximum is "
              + QUERIES_MAX
              + ". Split it into smaller requests.");
    }
    if (!leader.state().bootstrapped()) {
      return QueryRegionResponse.newBuilder()
          .setHeader(
              Headers.error(clusterId, ErrorType.NOT_BOOTSTRAPPED, "cluster is not bootstrapped"))
          .build();
    }
    RegionBoundaryFormat view =
        clients.view(
            request.getHeader(),
            call,
            Stream.concat(request.getKeysList().stream(), request.getPrevKeysList().stream())
                .toList());
    QueryRegionResponse.Builder response =
        QueryRegionResponse.newBuilder().setHeader(Headers.ok(clusterId));
    for (ByteString key : request.getKeysList()) {
      response.addKeyIdMap(add(regions.find(key), view, response));
    }
    for (ByteString key : request.getPrevKeysList()) {
      response.addPrevKeyIdMap(add(view.previous(regions, key), view, response));
    }
    for (long id : request.getIdsList()) {
      add(regions.find(id), view, response);
    }
    return response.build();
  }

  /**
   * Adds a region to the response unless already present. Returns its id, or 0 if there is no
   * region.
   */
  private static long add(
      Optional<RegionInfo> found, RegionBoundaryFormat view, QueryRegionResponse.Builder response) {
    if (found.isEmpty() || !view.shows(found.get())) {
      return 0;
    }
    RegionInfo region = found.get();
    if (!response.containsRegionsById(region.id())) {
      RegionResponse.Builder described =
          RegionResponse.newBuilder()
              .setRegion(view.of(region))
              .addAllDownPeers(region.down())
              .addAllPendingPeers(region.pending());
      region.leader().ifPresent(described::setLeader);
      response.putRegionsById(region.id(), described.build());
    }
    return region.id();
  }

  /** Handles one stream, responding in request order. */
  private final class Requests implements RpcReceiver<QueryRegionRequest> {
    private final RpcStream<QueryRegionResponse> responses;
    private final RpcCall call;
    private final EventLoop loop;

    /** Completes when all received requests have been handled. Confined to the event loop. */
    private CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

    Requests(RpcStream<QueryRegionResponse> responses, RpcCall call, EventLoop loop) {
      this.responses = responses;
      this.call = call;
      this.loop = loop;
      responses.request(REQUESTS_IN_FLIGHT_MAX);
    }

    @Override
    public void onMessage(QueryRegionRequest request) {
      loop.execute(
          () -> {
            sent =
                sent.thenCompose(earlier -> visibility.of(call))
                    .thenAccept(
                        regions -> {
                          responses.send(respond(request, regions, call));
                          responses.request(1);
                        })
                    .exceptionally(
                        rejected -> {
                          responses.fail(Headers.toRpcException(Async.cause(rejected)));
                          return null;
                        });
          });
    }

    @Override
    public void onComplete() {
      loop.execute(() -> sent.thenRun(responses::complete));
    }

    @Override
    public void onError(RpcException failure) {
      // There is no per-stream state to release.
    }
  }
}
