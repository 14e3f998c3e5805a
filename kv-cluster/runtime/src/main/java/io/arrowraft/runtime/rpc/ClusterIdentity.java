package io.arrowraft.runtime.rpc;

import io.arrowraft.runtime.security.AccessRule;
import io.arrowraft.runtime.security.RoleTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * To which cluster a node belongs: it says so with each call that it makes, and demands it of each
 * call to the protocols that nodes have among themselves. Addresses come to be used by others, and
 * stores, regions and members of two clusters have the same ids; the cluster's id is drawn once.
 *
 * <p>Whatever a service checks of its caller belongs in {@link #admit}, which no call gets past.
 *
 * <p>Safe for use by any thread.
 */
public final class ClusterIdentity {
  /** Carries the cluster's id, in decimal, unsigned. */
  public static final String HEADER = "arrowraft-cluster-id";

  /** Begins the names of services that nodes alone call; all others are published protocols. */
  private static final String AMONG_NODES = "arrowraft.";

  private volatile long clusterId;
  private volatile boolean demanded;

  /** Of a node that does not know its cluster yet: it says nothing, and takes every call. */
  public ClusterIdentity() {}

  /** Of a node or tool that knows its cluster. */
  public static ClusterIdentity of(long clusterId) {
    ClusterIdentity identity = new ClusterIdentity();
    identity.belongTo(clusterId);
    return identity;
  }

  /**
   * This node belongs to a cluster from now on.
   *
   * @throws IllegalStateException if it belongs to another one
   */
  public synchronized void belongTo(long id) {
    if (clusterId != 0 && clusterId != id) {
      throw new IllegalStateException(
          "a node of cluster %s cannot become one of cluster %s"
              .formatted(Long.toUnsignedString(clusterId), Long.toUnsignedString(id)));
    }
    clusterId = id;
  }

  /**
   * Nobody is left in the cluster whose release does not name it: calls among nodes that name none
   * are refused from now on.
   */
  public void demand() {
    demanded = true;
  }

  public boolean isDemanded() {
    return demanded;
  }

  /** {@code client}, whose calls name this cluster. */
  public RpcClient speakFor(RpcClient client) {
    return client.withHeaders(this::headers);
  }

  private Map<String, String> headers() {
    long known = clusterId;
    return known == 0 ? Map.of() : Map.of(HEADER, Long.toUnsignedString(known));
  }

  /**
   * The same services, which refuse whom they are not for.
   *
   * @param open services and methods of nodes, by full name, that may be called by who names no
   *     cluster: newcomers have none, and clients name it in their requests
   */
  public List<RpcService> guard(List<RpcService> services, Set<String> open) {
    return services.stream().map(service -> guard(service, open)).toList();
  }

  private RpcService guard(RpcService service, Set<String> open) {
    RpcService.Builder guarded = RpcService.named(service.name());
    boolean closed = service.name().startsWith(AMONG_NODES) && !open.contains(service.name());
    for (RpcService.Binding<?, ?> binding : service.bindings().values()) {
      String method = binding.method().fullName();
      AccessRule needed = RoleTable.instance().ofRpc(method);
      add(guarded, binding, new Admission(method, needed, closed && !open.contains(method)));
    }
    return guarded.build();
  }

  /**
   * What a method asks of its callers.
   *
   * @param closed to those who name no cluster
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
        ? admission.closed() && demanded
        : !theirs.get().equals(Long.toUnsignedString(ours))) {
      throw new RpcException(
          RpcStatus.FAILED_PRECONDITION,
          "%s is for nodes of cluster %s, and %s %s; it may use an address that another node has now"
              .formatted(
                  admission.method(),
                  Long.toUnsignedString(ours),
                  call.peer(),
                  theirs.map(id -> "belongs to cluster " + id).orElse("names none")));
    }
  }
}
