package io.arrowraft.server.store;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.TlsSettings;
import io.arrowraft.raft.RaftGroupConfig;
import io.arrowraft.raft.grpc.RpcTransportOptions;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.rpc.AdvertisedAddress;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.server.gc.GcConfig;
import io.arrowraft.server.ingest.IngestConfig;
import io.arrowraft.server.peer.RegionConfig;
import io.arrowraft.server.peer.StoreRegions;
import io.arrowraft.server.service.ServiceConfig;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.storage.engine.DiskOptions;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The configuration of one store.
 *
 * @param listen network addresses, labels and security
 * @param capacityBytes the maximum capacity reported to the placement driver
 * @param storeHeartbeat interval between store heartbeats
 * @param regionHeartbeat interval between heartbeats of each region that this store leads, in
 *     addition to those sent on changes
 * @param threads thread counts, shared by all regions
 * @param services limits on client requests
 * @param disk settings for the disk of the data directory
 * @param gc garbage collection settings
 * @param imports bulk import limits
 */
@RecordBuilder
public record StoreConfig(
    Listen listen,
    long capacityBytes,
    Duration storeHeartbeat,
    Duration regionHeartbeat,
    StoreRegions.Threads threads,
    RegionConfig regions,
    RaftGroupConfig raft,
    RpcTransportOptions transport,
    ServiceConfig services,
    DiskOptions disk,
    GcConfig gc,
    IngestConfig imports)
    implements StoreConfigBuilder.With {

  /**
   * Capacity used when none is configured. It is larger than any disk, so that the store reports
   * the size of its disk.
   */
  private static final long UNLIMITED_CAPACITY_BYTES = 1L << 50;

  /**
   * The network settings of a store.
   *
   * @param host address to listen on
   * @param port port to listen on; 0 for any free port
   * @param advertisedHost host name advertised to clients and other nodes; empty to use {@code
   *     host}
   * @param statusAddress {@code host:port} of the store's HTTP endpoint; empty for none
   * @param labels the store's location, such as zone and host, for replica placement
   * @param security security options for all incoming and outgoing connections
   */
  @RecordBuilder
  public record Listen(
      String host,
      int port,
      String advertisedHost,
      String statusAddress,
      Map<String, String> labels,
      SecurityOptions security)
      implements StoreConfigListenBuilder.With {
    public Listen {
      Objects.requireNonNull(security, "security");
      Objects.requireNonNull(host, "host");
      Objects.requireNonNull(advertisedHost, "advertisedHost");
      Objects.requireNonNull(statusAddress, "statusAddress");
      labels = Collections.unmodifiableMap(new TreeMap<>(labels));
      if (port < 0 || port > 65535) {
        throw new IllegalArgumentException("The port must be between 0 and 65535, but is " + port);
      }
      if (!statusAddress.isEmpty() && !statusAddress.matches("[^/]+:\\d{1,5}")) {
        throw new IllegalArgumentException(
            "The status address must be host:port, such as 127.0.0.1:20180, but is '"
                + statusAddress
                + "'");
      }
    }

    /** Throws if the listen address cannot be advertised to other nodes. */
    public void requireReachable() {
      AdvertisedAddress.require(host, advertisedHost);
    }

    /** Returns the address to advertise for a server bound to {@code bound}. */
    String advertise(String bound) {
      return AdvertisedAddress.of(bound, advertisedHost);
    }
  }

  public StoreConfig {
    Objects.requireNonNull(listen, "listen");
    Objects.requireNonNull(threads, "threads");
    Objects.requireNonNull(regions, "regions");
    Objects.requireNonNull(raft, "raft");
    Objects.requireNonNull(transport, "transport");
    Objects.requireNonNull(services, "services");
    Objects.requireNonNull(disk, "disk");
    Objects.requireNonNull(gc, "gc");
    Objects.requireNonNull(imports, "imports");
    if (capacityBytes < 1) {
      throw new IllegalArgumentException("capacityBytes must be positive, but is " + capacityBytes);
    }
    if (storeHeartbeat.isZero()
        || storeHeartbeat.isNegative()
        || regionHeartbeat.isZero()
        || regionHeartbeat.isNegative()) {
      throw new IllegalArgumentException(
          "Heartbeat intervals must be positive: "
              + Durations.format(storeHeartbeat)
              + ", "
              + Durations.format(regionHeartbeat));
    }
    if (regions.snapshots().sentMax() > transport.snapshotsMax()) {
      throw new IllegalArgumentException(
          "regions.snapshots.sentMax must not exceed transport.snapshotsMax: "
              + regions.snapshots().sentMax()
              + ", "
              + transport.snapshotsMax());
    }
    if (services.scheduler().pendingBytesMax() < regions.entryBytesMax()) {
      throw new IllegalArgumentException(
          "services.scheduler.pendingBytesMax must be at least regions.entryBytesMax: "
              + services.scheduler().pendingBytesMax()
              + ", "
              + regions.entryBytesMax());
    }
    if (regions.entryBytesMax() > raft.entryBytesMax()) {
      throw new IllegalArgumentException(
          "regions.entryBytesMax must not exceed raft.entryBytesMax: "
              + regions.entryBytesMax()
              + ", "
              + raft.entryBytesMax());
    }
  }

  /**
   * Returns the configuration of a store on {@code host:port}, with machine-independent defaults.
   */
  public static StoreConfig defaults(String host, int port) {
    return from(StoreSettings.fixed().with(ServerSettings.ADDRESS, host + ":" + port));
  }

  /**
   * Builds the configuration of all components from settings.
   *
   * @throws IllegalArgumentException if the settings contradict each other
   */
  public static StoreConfig from(Configuration settings) {
    settings.validate();
    if (settings.get(ServerSettings.ENFORCE_GRANTS)
        && (!TlsSettings.read(settings, ServerSettings.CA_PATH).hasTls()
            || settings.get(StorageSettings.API_VERSION) != 1)) {
      throw new IllegalArgumentException(
          "security.enforce-grants requires TLS, which identifies the users, and"
              + " storage.api-version 1. Change these settings, or do not enforce grants.");
    }
    String address = settings.get(ServerSettings.ADDRESS);
    long capacity = settings.get(StorageSettings.CAPACITY);
    RaftGroupConfig raft =
        RaftGroupConfig.withElection(
            settings.get(RaftSettings.TICK_INTERVAL),
            settings.get(RaftSettings.ELECTION_TICKS),
            settings.get(RaftSettings.HEARTBEAT_TICKS));
    return new StoreConfig(
        new Listen(
            ServerSettings.host(address),
            ServerSettings.port(address),
            settings.get(ServerSettings.ADVERTISE_HOST),
            settings.get(ServerSettings.STATUS_ADDRESS),
            settings.get(ServerSettings.LABELS),
            TlsSettings.read(settings, ServerSettings.CA_PATH)),
        capacity == 0 ? UNLIMITED_CAPACITY_BYTES : capacity,
        settings.get(RaftSettings.STORE_HEARTBEAT),
        settings.get(RaftSettings.REGION_HEARTBEAT),
        StoreRegions.Threads.from(settings),
        RegionConfig.from(settings),
        raft.withProposals(
                raft.proposalsMax(), Math.toIntExact(settings.get(RaftSettings.ENTRY_SIZE)))
            .withLazyCommitNotice(true)
            .withHibernation(
                settings.get(RaftSettings.HIBERNATE)
                    ? settings.get(RaftSettings.HIBERNATE_TICKS)
                    : 0),
        RpcTransportOptions.defaults(),
        ServiceConfig.from(settings),
        new DiskOptions(
            settings.get(StorageSettings.MANUAL_WAL_FLUSH),
            settings.get(StorageSettings.RESERVE_SPACE),
            settings.get(StorageSettings.LOW_SPACE),
            settings.get(StorageSettings.LOW_SPACE_PERCENT),
            new DiskOptions.LockCompaction(
                settings.get(StorageSettings.LOCK_COMPACT_INTERVAL),
                settings.get(StorageSettings.LOCK_COMPACT_BYTES))),
        GcConfig.from(settings),
        IngestConfig.from(settings));
  }

  public StoreConfig withHeartbeats(Duration store, Duration region) {
    return withStoreHeartbeat(store).withRegionHeartbeat(region);
  }
}
