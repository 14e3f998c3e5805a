package io.arrowraft.server.main;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.Environment;
import io.arrowraft.server.store.StoreNode;

/**
 * Adds functionality to a store process that this module cannot contain, such as anything that
 * needs a client of the cluster.
 */
@FunctionalInterface
public interface StoreExtension {
  StoreExtension NONE = host -> () -> {};

  /**
   * The store that hosts an extension.
   *
   * @param node the store, which has not started yet; see {@link StoreNode#serve}
   * @param environment its loops and pools are closed with the store
   */
  record Host(StoreNode node, Configuration settings, Environment environment) {}

  /**
   * Installs the extension before the store starts. Must not wait for the cluster, which may need
   * this store to become available.
   *
   * @return closed after the store has stopped serving
   */
  AutoCloseable install(Host host);
}
