package io.arrowraft.e2e;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.server.coprocessor.CoprocessorCounters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * An embedded cluster of three stores with real gRPC, and a client for it. It is started on first
 * use and shared by all tests, each of which uses its own tables.
 */
public final class SharedTestCluster implements AutoCloseable {
  private static final int STORES = 3;
  private static final long SPLIT_BYTES = 1 << 20;

  private final Path directory;
  private final EmbeddedCluster cluster;
  private final AsyncClient client;
  private final List<String> prepared = new ArrayList<>();

  private SharedTestCluster() {
    try {
      directory = Files.createTempDirectory("arrowraft-e2e");
      cluster =
          EmbeddedCluster.start(
              EmbeddedOptions.defaults(directory).withStores(STORES).withSplitBytes(SPLIT_BYTES));
      client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  public String pdAddress() {
    return cluster.pdAddress();
  }

  public List<String> storeAddresses() {
    return cluster.storeAddresses();
  }

  public AsyncClient client() {
    return client;
  }

  /** Returns the coprocessor counters, summed over all stores. */
  public CoprocessorCounters.Values coprocessorCounters() {
    return cluster.coprocessorCounters();
  }

  /** Runs {@code preparation} unless one with this name has already run. */
  public synchronized void prepareOnce(String name, Runnable preparation) {
    if (!prepared.contains(name)) {
      preparation.run();
      prepared.add(name);
    }
  }

  @Override
  public void close() throws Exception {
    cluster.check();
    client.close();
    cluster.close();
    List<Path> files;
    try (Stream<Path> found = Files.walk(directory)) {
      files = found.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : files) {
      Files.delete(file);
    }
  }

  /** Injects the cluster into test methods that declare it as a parameter. */
  public static final class Resolver implements ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE =
        ExtensionContext.Namespace.create(SharedTestCluster.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == SharedTestCluster.class;
    }

    @Override
    public SharedTestCluster resolveParameter(
        ParameterContext parameter, ExtensionContext context) {
      // The root store closes its values after the last test.
      return context
          .getRoot()
          .getStore(NAMESPACE)
          .getOrComputeIfAbsent(
              SharedTestCluster.class, type -> new SharedTestCluster(), SharedTestCluster.class);
    }
  }
}
