package io.arrowraft.rpc.grpc;

import io.arrowraft.runtime.rpc.RpcAddress;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Resolves host names that contain an underscore. They are valid in DNS but not in URIs, so gRPC's
 * default resolver rejects them.
 */
final class UnderscoreHostResolver extends NameResolverProvider {
  private static final String SCHEME = "host";

  /** Resolves a host name to its addresses. May block. */
  @FunctionalInterface
  interface Lookup {
    InetAddress[] find(String host) throws UnknownHostException;
  }

  private final RpcAddress address;
  private final Lookup lookup;

  UnderscoreHostResolver(RpcAddress address, Lookup lookup) {
    this.address = address;
    this.lookup = lookup;
  }

  /** Returns whether gRPC's default resolver would reject the host name. */
  static boolean isNeededFor(RpcAddress address) {
    return address.host().indexOf('_') >= 0;
  }

  /** Returns the channel target that selects this resolver. */
  String target() {
    return SCHEME + ":///" + address;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return 5;
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return new Resolver(args.getOffloadExecutor(), args.getSynchronizationContext());
  }

  /**
   * Resolves the host name for one channel. The channel refreshes the resolver whenever a
   * connection breaks or cannot be established.
   */
  private final class Resolver extends NameResolver {
    private final Executor blocking;
    private final SynchronizationContext context;

    // The following fields are confined to the synchronization context.
    private Listener2 listener;
    private boolean resolving;
    private boolean closed;

    Resolver(Executor blocking, SynchronizationContext context) {
      this.blocking = blocking;
      this.context = context;
    }

    @Override
    public String getServiceAuthority() {
      return address.toString();
    }

    @Override
    public void start(Listener2 resultListener) {
      listener = resultListener;
      refresh();
    }

    @Override
    public void refresh() {
      if (!resolving && !closed) {
        resolving = true;
        blocking.execute(
            () -> {
              StatusOr<List<EquivalentAddressGroup>> found = resolve();
              context.execute(() -> publish(found));
            });
      }
    }

    private StatusOr<List<EquivalentAddressGroup>> resolve() {
      try {
        List<EquivalentAddressGroup> found = new ArrayList<>();
        for (InetAddress each : lookup.find(address.host())) {
          found.add(new EquivalentAddressGroup(new InetSocketAddress(each, address.port())));
        }
        return StatusOr.fromValue(found);
      } catch (UnknownHostException unknown) {
        return StatusOr.fromStatus(
            Status.UNAVAILABLE
                .withDescription("Unknown host " + address.host())
                .withCause(unknown));
      }
    }

    private void publish(StatusOr<List<EquivalentAddressGroup>> found) {
      resolving = false;
      if (!closed) {
        listener.onResult2(ResolutionResult.newBuilder().setAddressesOrError(found).build());
      }
    }

    @Override
    public void shutdown() {
      closed = true;
    }
  }
}
