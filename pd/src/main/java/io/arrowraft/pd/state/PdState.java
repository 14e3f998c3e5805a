package io.arrowraft.pd.state;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.etcd.EtcdState;
import io.arrowraft.proto.metapb.Cluster;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pd.EtcdCommand;
import io.arrowraft.proto.pd.EtcdRecord;
import io.arrowraft.proto.pd.MemberRecord;
import io.arrowraft.proto.pd.Meta;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The placement driver's replicated state machine. It holds cluster metadata, stores, regions,
 * members, safe points, settings and etcd data.
 */
public final class PdState {
  private Meta meta = Meta.newBuilder().setNextId(1).build();
  private final TreeMap<Long, Store> stores = new TreeMap<>();
  private final PersistedRegions regions = new PersistedRegions();
  private final TreeMap<Long, MemberRecord> members = new TreeMap<>();
  private final TreeMap<ByteString, ServiceSafePointRecord> serviceSafePoints =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private final SettingsState settings = new SettingsState();
  private final EtcdState etcd = new EtcdState(this::safePoint);

  /** Loads one stored record at startup. Records may be loaded in any order. */
  public void load(ByteString key, ByteString value) {
    StateRecords.load(
        key,
        value,
        new StateRecords.Loader() {
          @Override
          public void meta(Meta loaded) {
            meta = loaded;
          }

          @Override
          public void store(Store store) {
            stores.put(store.getId(), store);
          }

          @Override
          public void region(Region region) {
            regions.put(region);
          }

          @Override
          public void hold(ServiceSafePointRecord hold) {
            serviceSafePoints.put(hold.service(), hold);
          }

          @Override
          public void setting(String name, String value) {
            settings.load(name, value);
          }

          @Override
          public void member(MemberRecord member) {
            members.put(member.getId(), member);
          }

          @Override
          public void etcd(EtcdRecord record) {
            etcd.load(record);
          }
        });
  }

  /** Returns all records of the state. Loading them in any order reproduces it. */
  public List<StateWrite> records() {
    List<StateWrite> records = new ArrayList<>();
    records.add(StateRecords.put(meta));
    stores.values().forEach(store -> records.add(StateRecords.put(store)));
    regions.byId().forEach(region -> records.add(StateRecords.put(region)));
    members.values().forEach(member -> records.add(StateRecords.put(member)));
    serviceSafePoints.values().forEach(hold -> records.add(StateRecords.put(hold)));
    settings.all().forEach((name, value) -> records.add(StateRecords.put(name, value)));
    etcd.records().forEach(record -> records.add(StateRecords.of(record)));
    return records;
  }

  /** Replaces this state with the contents of {@code other}, which must not be used afterwards. */
  public void replaceWith(PdState other) {
    meta = other.meta;
    replace(stores, other.stores);
    regions.replaceWith(other.regions);
    replace(members, other.members);
    replace(serviceSafePoints, other.serviceSafePoints);
    settings.replaceWith(other.settings);
    etcd.replaceWith(other.etcd);
  }

  private static <K, V> void replace(TreeMap<K, V> target, TreeMap<K, V> source) {
    target.clear();
    target.putAll(source);
  }

  /**
   * Applies one command from the log. An invalid command yields a rejection instead of an
   * exception.
   */
  public Applied apply(PdCommand command) {
    Optional<String> defect = PdCommandValidator.defect(command);
    if (defect.isPresent()) {
      return unchanged(new PdResult.Rejected(defect.get()));
    }
    if (command instanceof PdCommand.InitialiseCluster c) {
      return initialise(c);
    } else if (command instanceof PdCommand.BootstrapCluster c) {
      return bootstrap(c);
    } else if (command instanceof PdCommand.ReserveIds c) {
      return reserveIds(c);
    } else if (command instanceof PdCommand.ExtendTimestampWindow c) {
      return extendWindow(c);
    } else if (command instanceof PdCommand.PutStore c) {
      return putStore(c);
    } else if (command instanceof PdCommand.PutRegions c) {
      return putRegions(c);
    } else if (command instanceof PdCommand.PutClusterConfig c) {
      return changed(new PdResult.Done(), meta.toBuilder().setCluster(c.cluster()).build());
    } else if (command instanceof PdCommand.AdvanceSafePoint c) {
      return advanceSafePoint(c);
    } else if (command instanceof PdCommand.UpdateServiceSafePoint c) {
      return updateServiceSafePoint(c);
    } else if (command instanceof PdCommand.ChangeSettings c) {
      return settings.change(c);
    } else if (command instanceof PdCommand.ChangeStore c) {
      return StoreChanges.change(stores, c);
    } else if (command instanceof PdCommand.RaiseDataVersion c) {
      return StoreChanges.raiseDataVersion(stores, c);
    } else if (command instanceof PdCommand.ForgetStore c) {
      return StoreChanges.forget(stores, c.id());
    } else if (command instanceof PdCommand.MoveMember c) {
      return changeMember(c.id(), member -> member.setAddress(c.address()).setZone(c.zone()));
    } else if (command instanceof PdCommand.RankMember c) {
      return changeMember(c.id(), member -> member.setPriority(c.priority()));
    } else if (command instanceof PdCommand.ChangeEtcd c) {
      return changeEtcd(c.command());
    }
    if (command instanceof PdCommand.RaiseClusterVersion c) {
      return raiseVersion(c);
    }
    throw new IllegalStateException("Unhandled command " + command.getClass());
  }

  /**
   * Adds or updates a member record. This is applied with a membership change, not as a command.
   */
  public StateWrite putMember(MemberRecord member) {
    members.put(member.getId(), member);
    return StateRecords.put(member);
  }

  /**
   * Sets the cluster id during bootstrap, before the first log entry, rather than through a
   * command.
   */
  public StateWrite setClusterId(long clusterId) {
    meta = meta.toBuilder().setClusterId(clusterId).build();
    return StateRecords.put(meta);
  }

  /** Removes a member record. */
  public StateWrite removeMember(long id) {
    members.remove(id);
    return StateRecords.deleteMember(id);
  }

  Meta meta() {
    return meta;
  }

  /** Returns the cluster id, or 0 if it has not been assigned yet. */
  public long clusterId() {
    return meta.getClusterId();
  }

  /** Returns the minimum protocol version that all members and stores support. */
  public ProtocolVersion clusterVersion() {
    return ProtocolVersion.parse(meta.getClusterVersion());
  }

  public boolean bootstrapped() {
    return meta.getBootstrapped();
  }

  /**
   * Returns an exclusive upper bound on the physical part of all allocated timestamps, in
   * milliseconds since the epoch.
   */
  public long timestampLimit() {
    return meta.getTimestampLimit();
  }

  public long safePoint() {
    return meta.getSafePoint();
  }

  /**
   * Returns the service safe points, ordered by name. Some may have expired since the last update.
   */
  public Collection<ServiceSafePointRecord> serviceSafePoints() {
    return Collections.unmodifiableCollection(serviceSafePoints.values());
  }

  /**
   * Returns the lowest service safe point, which limits garbage collection, or empty if there is
   * none yet.
   */
  public Optional<ServiceSafePointRecord> lowestServiceSafePoint() {
    return serviceSafePoints.isEmpty() ? Optional.empty() : Optional.of(lowest());
  }

  /** Returns the settings that were changed online. */
  public SettingsState settings() {
    return settings;
  }

  /** Returns the etcd keys and leases. */
  public EtcdState etcd() {
    return etcd;
  }

  /** Returns the cluster configuration, or empty if none has been stored. */
  public Optional<Cluster> cluster() {
    return meta.hasCluster() ? Optional.of(meta.getCluster()) : Optional.empty();
  }

  public Optional<MemberRecord> member(long id) {
    return Optional.ofNullable(members.get(id));
  }

  /** Returns all members, ordered by id. */
  public Collection<MemberRecord> members() {
    return Collections.unmodifiableCollection(members.values());
  }

  public Optional<Store> store(long id) {
    return Optional.ofNullable(stores.get(id));
  }

  /** Returns all registered stores, including tombstones, ordered by id. */
  public Collection<Store> stores() {
    return Collections.unmodifiableCollection(stores.values());
  }

  /**
   * Returns the cluster's TiKV API version. All stores use the same version, and it never changes.
   * Returns 1 if there are no stores yet.
   */
  public int apiVersion() {
    return stores.isEmpty() ? 1 : Math.max(1, stores.firstEntry().getValue().getApiVersion());
  }

  /**
   * Returns all persisted regions, ordered by start key. Ranges may overlap if a record is out of
   * date.
   */
  public Collection<Region> regions() {
    return regions.byKey();
  }

  private Applied initialise(PdCommand.InitialiseCluster c) {
    if (meta.getClusterId() != 0) {
      return unchanged(new PdResult.ClusterId(meta.getClusterId()));
    }
    return changed(
        new PdResult.ClusterId(c.clusterId()),
        meta.toBuilder().setClusterId(c.clusterId()).build());
  }

  private Applied bootstrap(PdCommand.BootstrapCluster c) {
    if (meta.getBootstrapped()) {
      return unchanged(new PdResult.AlreadyBootstrapped());
    }
    if (!c.region().getStartKey().isEmpty() || !c.region().getEndKey().isEmpty()) {
      return unchanged(new PdResult.Rejected("The first region must cover the whole key space."));
    }
    meta = meta.toBuilder().setBootstrapped(true).build();
    stores.put(c.store().getId(), c.store());
    regions.put(c.region());
    return new Applied(
        new PdResult.Done(),
        List.of(StateRecords.put(meta), StateRecords.put(c.store()), StateRecords.put(c.region())));
  }

  private Applied reserveIds(PdCommand.ReserveIds c) {
    long first = meta.getNextId();
    if (c.count() > Long.MAX_VALUE - first) {
      return unchanged(new PdResult.Rejected("Fewer than " + c.count() + " ids are left."));
    }
    long next = first + c.count();
    return changed(new PdResult.IdRange(first, next - 1), meta.toBuilder().setNextId(next).build());
  }

  private Applied extendWindow(PdCommand.ExtendTimestampWindow c) {
    long limit = Math.max(meta.getTimestampLimit(), c.limit());
    return changed(
        new PdResult.TimestampLimit(limit), meta.toBuilder().setTimestampLimit(limit).build());
  }

  private Applied putStore(PdCommand.PutStore c) {
    Store store = c.store();
    Store known = stores.get(store.getId());
    if (known != null && known.getState() == StoreState.Tombstone) {
      return unchanged(
          new PdResult.Rejected(
              "Store " + store.getId() + " is a tombstone and cannot register again."));
    }
    if (!stores.isEmpty() && Math.max(1, store.getApiVersion()) != apiVersion()) {
      return unchanged(
          new PdResult.Rejected(
              "Store %d has storage.api-version = %d, but this cluster was created with API version %d."
                  .formatted(store.getId(), Math.max(1, store.getApiVersion()), apiVersion())));
    }
    // A store that reports no version is not an Arrowraft store, so it cannot be checked.
    if (!store.getVersion().isEmpty()
        && !ProtocolVersion.parse(store.getVersion()).isAtLeast(clusterVersion())) {
      return unchanged(
          new PdResult.Rejected(
              "Store %d has version %s, but the cluster requires at least %s. Upgrade the store."
                  .formatted(store.getId(), store.getVersion(), clusterVersion())));
    }
    for (Store other : stores.values()) {
      if (other.getId() != store.getId()
          && other.getAddress().equals(store.getAddress())
          && other.getState() != StoreState.Tombstone
          && !c.silent().contains(other.getId())) {
        return unchanged(
            new PdResult.Rejected(
                "Store "
                    + store.getId()
                    + " cannot use address "
                    + store.getAddress()
                    + ", which belongs to store "
                    + other.getId()
                    + "."));
      }
    }
    Store kept = known == null ? store : StoreChanges.mergeRegistration(known, store);
    stores.put(kept.getId(), kept);
    return new Applied(new PdResult.Done(), List.of(StateRecords.put(kept)));
  }

  private Applied raiseVersion(PdCommand.RaiseClusterVersion c) {
    return c.version().isAtLeast(clusterVersion())
        ? changed(
            new PdResult.Done(), meta.toBuilder().setClusterVersion(c.version().toString()).build())
        : unchanged(new PdResult.Done());
  }

  private Applied putRegions(PdCommand.PutRegions c) {
    List<StateWrite> writes = new ArrayList<>();
    for (long id : c.removed()) {
      if (regions.remove(id)) {
        writes.add(StateRecords.deleteRegion(id));
      }
    }
    for (Region region : c.regions()) {
      Region known = regions.get(region.getId());
      if (known == null || !regresses(region.getRegionEpoch(), known.getRegionEpoch())) {
        regions.put(region);
        writes.add(StateRecords.put(region));
      }
    }
    return new Applied(new PdResult.Done(), writes);
  }

  private static boolean regresses(RegionEpoch next, RegionEpoch known) {
    return Long.compareUnsigned(next.getVersion(), known.getVersion()) < 0
        || Long.compareUnsigned(next.getConfVer(), known.getConfVer()) < 0;
  }

  private Applied advanceSafePoint(PdCommand.AdvanceSafePoint c) {
    if (Long.compareUnsigned(c.safePoint(), meta.getSafePoint()) <= 0) {
      return unchanged(new PdResult.SafePoint(meta.getSafePoint()));
    }
    return changed(
        new PdResult.SafePoint(c.safePoint()),
        meta.toBuilder().setSafePoint(c.safePoint()).build());
  }

  private Applied updateServiceSafePoint(PdCommand.UpdateServiceSafePoint c) {
    List<StateWrite> writes = new ArrayList<>();
    serviceSafePoints
        .values()
        .removeIf(
            hold -> {
              boolean expired = hold.expired(c.now());
              if (expired) {
                writes.add(StateRecords.deleteServiceSafePoint(hold.service()));
              }
              return expired;
            });
    if (!serviceSafePoints.containsKey(ServiceSafePointRecord.GC_WORKER)) {
      keep(
          new ServiceSafePointRecord(ServiceSafePointRecord.GC_WORKER, 0, Long.MAX_VALUE, ""),
          writes);
    }
    ServiceSafePointRecord known = serviceSafePoints.get(c.service());
    if (c.ownOnly() && known != null && known.isOwnedByAnother(c.owner())) {
      return new Applied(new PdResult.NotOwner(known), writes);
    }
    if (c.expiresAt() <= c.now()) {
      if (!c.service().equals(ServiceSafePointRecord.GC_WORKER)
          && serviceSafePoints.remove(c.service()) != null) {
        writes.add(StateRecords.deleteServiceSafePoint(c.service()));
      }
    } else if (Long.compareUnsigned(c.safePoint(), lowest().safePoint()) >= 0) {
      boolean forEver = c.service().equals(ServiceSafePointRecord.GC_WORKER);
      keep(
          new ServiceSafePointRecord(
              c.service(),
              c.safePoint(),
              forEver ? Long.MAX_VALUE : c.expiresAt(),
              forEver ? "" : c.owner()),
          writes);
    }
    return new Applied(new PdResult.LowestServiceSafePoint(lowest()), writes);
  }

  private void keep(ServiceSafePointRecord hold, List<StateWrite> writes) {
    serviceSafePoints.put(hold.service(), hold);
    writes.add(StateRecords.put(hold));
  }

  private ServiceSafePointRecord lowest() {
    return Collections.min(
        serviceSafePoints.values(),
        Comparator.comparing(ServiceSafePointRecord::safePoint, Long::compareUnsigned));
  }

  private Applied changeMember(long id, Consumer<MemberRecord.Builder> change) {
    MemberRecord known = members.get(id);
    if (known == null) {
      return unchanged(
          new PdResult.Rejected("Member " + Long.toUnsignedString(id) + " does not exist."));
    }
    MemberRecord.Builder next = known.toBuilder();
    change.accept(next);
    return new Applied(new PdResult.Done(), List.of(putMember(next.build())));
  }

  private Applied changeEtcd(EtcdCommand command) {
    EtcdState.Outcome outcome = etcd.apply(command);
    return new Applied(
        outcome.error() == null
            ? new PdResult.EtcdChanged(outcome.response())
            : new PdResult.EtcdRejected(outcome.error()),
        outcome.records().stream().map(StateRecords::of).toList());
  }

  private static Applied unchanged(PdResult result) {
    return new Applied(result, List.of());
  }

  private Applied changed(PdResult result, Meta next) {
    meta = next;
    return new Applied(result, List.of(StateRecords.put(next)));
  }
}
