package io.arrowraft.dashboard.main;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.dashboard.Dashboard;
import io.arrowraft.dashboard.catalog.CatalogWatcher;
import io.arrowraft.dashboard.page.PageServer;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.pd.main.PdExtension;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.threads.SystemRandom;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dashboard of one placement driver member. It has its own threads and its own fault handler,
 * so it can neither delay nor stop the member.
 */
public final class DashboardExtension implements PdExtension {
  private static final Logger LOG = LoggerFactory.getLogger(DashboardExtension.class);

  private final Host host;
  private final FaultHandler faults =
      (component, cause) ->
          LOG.error("A dashboard component has stopped: component={}", component, cause);
  private final ThreadLoopFactory loops = new ThreadLoopFactory("dashboard", faults);
  private final PageServer server;

  // Guarded by this.
  private GrpcRpcClient transport;
  private AsyncClient client;
  private boolean closed;

  /** Starts the dashboard. */
  public DashboardExtension(Host host) {
    this.host = host;
    EventLoop loop = loops.newLoop("pages");
    DashboardSources sources = new DashboardSources(loop, SystemTime.INSTANCE, host, this::client);
    this.server = new PageServer(Dashboard.pages(sources), loop, SystemTime.INSTANCE);
    new CatalogWatcher(sources).start();
  }

  @Override
  public CompletionStage<HttpResult> handle(HttpRequest request) {
    return server.handle(request);
  }

  private synchronized AsyncClient client() {
    if (closed) {
      throw new IllegalStateException("The dashboard has stopped.");
    }
    if (client == null) {
      transport =
          new GrpcRpcClient(
              "dashboard", GrpcTransportOptions.defaults().withSecurity(host.security()));
      client =
          new AsyncClient(
              new Environment(
                  SystemTime.INSTANCE,
                  new SystemRandom(),
                  loops,
                  faults,
                  new CompositeMeterRegistry()),
              transport,
              ClientOptions.of(host.address()).withSecurity(host.security()));
    }
    return client;
  }

  /** Stops the threads without waiting for the client's operations, which only read. */
  @Override
  public void close() {
    GrpcRpcClient opened;
    synchronized (this) {
      closed = true;
      opened = transport;
    }
    loops.close();
    if (opened != null) {
      opened.close();
    }
  }
}
