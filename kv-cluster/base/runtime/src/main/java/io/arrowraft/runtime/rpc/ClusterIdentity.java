package io.arrowraft.runtime.rpc;

import io.arrowraft.runtime.security.AccessRule;
import io.arrowraft.runtime.security.RoleTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Attaches a node's cluster ID to outgoing calls and verifies it on incoming calls between nodes.
 * This prevents traffic between clusters: network addresses get reused, and different clusters use
 * the same store, region and member IDs. The cluster ID is generated once, at random.
 *
 * <p>Every incoming call passes through {@link #admit}, so all caller checks belong there.
 *
 * <p>Thread-safe.
 */
public final class ClusterIdentity {
  /** The header that carries the cluster ID as an unsigned decimal number. */
  public static final String HEADER = "arrowraft-cluster-id";

  /**
   * The name prefix of internal services, which only nodes call. All other services are public
   * protocols.
   */
  private static final String INTERNAL_PREFIX = "arrowraft.";

  private volatile long clusterId;
  private volatile boolean required;

  /**
   * Creates the identity of a node whose cluster is not known yet. It sends no cluster ID and
   * accepts any.
   */
  public ClusterIdentity() {}

  /** Creates the identity of a node or tool whose cluster ID is known. */
  public static ClusterIdentity of(long clusterId) {
    ClusterIdentity identity = new ClusterIdentity();
    identity.setClusterId(clusterId);
    return identity;
  }

  /**
   * Sets the cluster to which this node belongs.
   *
   * @throws IllegalStateException if the node already belongs to another cluster
   */
  public synchronized void setClusterId(long id) {
    if (clusterId != 0 && clusterId != id) {
      throw new IllegalStateException(
          "This node belongs to cluster %s and cannot join cluster %s"
              .formatted(Long.toUnsignedString(clusterId), Long.toUnsignedString(id)));
    }
    clusterId = id;
  }

  /**
   * Starts rejecting internal calls that carry no cluster ID. Call this method once every node runs
   * a release that sends the ID.
   */
  public void requireClusterId() {
    required = true;
  }

  public boolean isClusterIdRequired() {
    return required;
  }

  /** Returns a view of {@code client} that sends the cluster ID with each call. */
  public RpcClient attachTo(RpcClient client) {
    return client.withHeaders(this::headers);
  }

  private Map<String, String> headers() {
    long known = clusterId;
    return known == 0 ? Map.of() : Map.of(HEADER, Long.toUnsignedString(known));
  }

  /**
   * Wraps the services so that they reject unauthorized callers and callers from other clusters.
   *
   * @param open full names of the internal services and methods that may be called without the
   *     cluster ID header. Joining nodes have no cluster ID yet, and clients send the ID in the
   *     request message instead
   */
  public List<RpcService> guard(List<RpcService> services, Set<String> open) {
    return services.stream().map(service -> guard(service, open)).toList();
  }

  private RpcService guard(RpcService service, Set<String> open) {
    RpcService.Builder guarded = RpcService.named(service.name());
    boolean closed = service.name().startsWith(INTERNAL_PREFIX) && !open.contains(service.name());
    for (RpcService.Binding<?, ?> binding : service.bindings().values()) {
      String method = binding.method().fullName();
      AccessRule needed = RoleTable.instance().ofRpc(method);
      add(guarded, binding, new Admission(method, needed, closed && !open.contains(method)));
    }
    return guarded.build();
  }

  /**
   * The requirements that a method places on its callers.
   *
   * @param closed whether callers must send a cluster ID
   */
  private record Admission(String method, AccessRule needed, boolean closed) {}

  private <Q, R> void add(
      RpcService.Builder guarded, RpcService.Binding<Q, R> binding, Admission admission) {
    RpcMethod<Q, R> method = binding.method();
    if (binding.unary() != null) {
      guarded.unary(
          method,
          (request, call) -> {
            admit(admission, call);
            return binding.unary().handle(request, call);
          });
    } else {
      guarded.stream(
          method,
          (responses, call) -> {
            admit(admission, call);
            return binding.stream().accept(responses, call);
          });
    }
  }

  private void admit(Admission admission, RpcCall call) {
    call.authorize(admission.method(), admission.needed());
    long ours = clusterId;
    if (ours == 0) {
      return;
    }
    Optional<String> theirs = call.header(HEADER);
    if (theirs.isEmpty()
        ? admission.closed() && required
        : !theirs.get().equals(Long.toUnsignedString(ours))) {
      throw new RpcException(
          RpcStatus.FAILED_PRECONDITION,
          "%s accepts only nodes of cluster %s, but %s %s. The caller may be using an address that now belongs to another node."
              .formatted(
                  admission.method(),
                  Long.toUnsignedString(ours),
                  call.peer(),
                  theirs.map(id -> "belongs to cluster " + id).orElse("sent no cluster ID")));
    }
  }
}
