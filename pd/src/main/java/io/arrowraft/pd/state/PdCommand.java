package io.arrowraft.pd.state;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Cluster;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pd.EtcdCommand;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A change to the replicated state, stored as one log entry. */
public sealed interface PdCommand {

  /** Sets the cluster id unless it is already set. */
  record InitialiseCluster(long clusterId) implements PdCommand {
    public InitialiseCluster {
      if (clusterId == 0) {
        throw new IllegalArgumentException("The cluster id must not be 0");
      }
    }
  }

  /** Registers the first store and the first region. Succeeds only once. */
  record BootstrapCluster(Store store, Region region) implements PdCommand {}

  /** Reserves {@code count} consecutive ids. */
  record ReserveIds(long count) implements PdCommand {
    public ReserveIds {
      if (count <= 0) {
        throw new IllegalArgumentException(
            "The number of ids to reserve must be positive, but is " + count);
      }
    }
  }

  /** Allows timestamps whose physical part, in milliseconds, is below {@code limit}. */
  record ExtendTimestampWindow(long limit) implements PdCommand {}

  /**
   * Registers a store or updates its metadata.
   *
   * @param silent ids of the stores that had no recent heartbeat when the command was created; the
   *     registering store may take over the address of any of these stores
   */
  record PutStore(Store store, List<Long> silent) implements PdCommand {
    public PutStore {
      silent = List.copyOf(silent);
    }

    /** Creates a command that may not take over another store's address. */
    public PutStore(Store store) {
      this(store, List.of());
    }
  }

  /** Stores regions whose range or peers changed, and removes the regions that they replaced. */
  record PutRegions(List<Region> regions, List<Long> removed) implements PdCommand {
    public PutRegions {
      regions = List.copyOf(regions);
      removed = List.copyOf(removed);
    }
  }

  /** Replaces the cluster's configuration. */
  record PutClusterConfig(Cluster cluster) implements PdCommand {}

  /** Moves the garbage collection safe point forward. */
  record AdvanceSafePoint(long safePoint) implements PdCommand {}

  /**
   * Sets or removes a service safe point, which keeps garbage collection from passing {@code
   * safePoint}.
   *
   * @param expiresAt expiry in seconds since the epoch; 0 removes the safe point, and {@link
   *     Long#MAX_VALUE} never expires
   * @param now creation time of the command, in seconds since the epoch
   * @param owner the identity of the caller, or its host without TLS
   * @param ownOnly whether to reject the command if another identity owns the safe point
   */
  record UpdateServiceSafePoint(
      ByteString service, long safePoint, long expiresAt, long now, String owner, boolean ownOnly)
      implements PdCommand {
    /**
     * Creates a command on behalf of the placement driver itself, which may change a service safe
     * point regardless of its owner.
     */
    public UpdateServiceSafePoint(ByteString service, long safePoint, long expiresAt, long now) {
      this(service, safePoint, expiresAt, now, "", false);
    }
  }

  /**
   * Records that all nodes support at least {@code version}. The cluster version never decreases.
   */
  record RaiseClusterVersion(ProtocolVersion version) implements PdCommand {}

  /** Atomically sets and removes named settings. */
  record ChangeSettings(Map<String, String> put, List<String> removed) implements PdCommand {
    public ChangeSettings {
      put = Collections.unmodifiableMap(new TreeMap<>(put));
      removed = List.copyOf(removed);
    }

    /** Creates a command that sets one value. */
    public static ChangeSettings put(String name, String value) {
      return new ChangeSettings(Map.of(name, value), List.of());
    }

    /** Creates a command that removes one value. */
    public static ChangeSettings remove(String name) {
      return new ChangeSettings(Map.of(), List.of(name));
    }
  }

  /**
   * Changes the administrator-controlled properties of a store.
   *
   * @param state the new lifecycle state, or empty to keep the current one
   * @param destroyed whether the store's data is lost and it will never return
   * @param labels the complete new set of labels, or empty to keep the current ones
   */
  record ChangeStore(
      long id, Optional<StoreState> state, boolean destroyed, Optional<List<StoreLabel>> labels)
      implements PdCommand {
    public ChangeStore {
      labels = labels.map(List::copyOf);
    }

    public static ChangeStore state(long id, StoreState state, boolean destroyed) {
      return new ChangeStore(id, Optional.of(state), destroyed, Optional.empty());
    }

    public static ChangeStore labels(long id, List<StoreLabel> labels) {
      return new ChangeStore(id, Optional.empty(), false, Optional.of(labels));
    }
  }

  /** Deletes the record of a tombstone store. */
  record ForgetStore(long id) implements PdCommand {}

  /** Raises the version that a store's data directory must have at its next start. */
  record RaiseDataVersion(long id, long version) implements PdCommand {}

  /** Updates a member's address and zone. */
  record MoveMember(long id, String address, String zone) implements PdCommand {}

  /** Sets a member's leader priority. */
  record RankMember(long id, int priority) implements PdCommand {}

  /** Changes etcd's keys or leases. */
  record ChangeEtcd(EtcdCommand command) implements PdCommand {}
}
