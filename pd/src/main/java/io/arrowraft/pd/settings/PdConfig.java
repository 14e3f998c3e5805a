package io.arrowraft.pd.settings;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.TlsSettings;
import io.arrowraft.pd.placement.LabeledStore;
import io.arrowraft.pd.replication.GroupConfig;
import io.arrowraft.pd.replication.InitialMember;
import io.arrowraft.pd.tso.TimestampWindow;
import io.arrowraft.raft.RaftGroupConfig;
import io.arrowraft.runtime.rpc.AdvertisedAddress;
import io.arrowraft.runtime.security.SecurityOptions;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The startup configuration of one placement driver member.
 *
 * @param group this member's name and the other members of its Raft group
 * @param settings this member's validated settings, without the replicated online changes
 */
@RecordBuilder
public record PdConfig(GroupConfig group, SecurityOptions security, Configuration settings)
    implements PdConfigBuilder.With {

  public PdConfig {
    settings.validate();
  }

  /**
   * Builds the configuration from settings.
   *
   * @throws IllegalArgumentException if they contradict each other
   */
  public static PdConfig from(Configuration settings) {
    settings.validate();
    String initial = settings.get(PdSettings.INITIAL_CLUSTER);
    RaftGroupConfig raft = RaftGroupConfig.defaults();
    return new PdConfig(
        new GroupConfig(
            settings.get(PdSettings.NAME),
            initial.isEmpty() ? List.of() : InitialMember.parse(initial),
            settings.get(PdSettings.JOIN),
            RaftGroupConfig.withElection(
                raft.tickInterval(),
                (int) settings.get(PdSettings.ELECTION_INTERVAL).dividedBy(raft.tickInterval()),
                raft.raft().heartbeatTicks())),
        TlsSettings.read(settings, PdSettings.CA_PATH),
        settings);
  }

  /**
   * Returns the configuration of a single-member cluster on {@code host:port}, with defaults that
   * do not depend on the machine.
   */
  public static PdConfig defaults(String host, int port) {
    return from(PdSettings.fixed().with(PdSettings.HOST, host).with(PdSettings.PORT, port));
  }

  /** Sets {@code replication.max-replicas}. */
  public PdConfig withReplicas(int replicas) {
    return withSettings(settings.with(ClusterSettings.MAX_REPLICAS, replicas));
  }

  public String name() {
    return group.name();
  }

  /** Returns the value of the label {@code zone}, or an empty string. */
  public String zone() {
    return settings.get(PdSettings.LABELS).entrySet().stream()
        .filter(label -> label.getKey().equalsIgnoreCase(LabeledStore.ZONE))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("");
  }

  /** The address to listen on. */
  public String host() {
    return settings.get(PdSettings.HOST);
  }

  /** The port to listen on; 0 selects a free one. */
  public int port() {
    return settings.get(PdSettings.PORT);
  }

  /** Returns the maximum number of callers that may wait for timestamps, and separately for ids. */
  public int waitersMax() {
    return settings.get(PdSettings.WAITERS);
  }

  /**
   * Returns how far ahead of the clock the timestamp limit is persisted. The limit is renewed when
   * half of that interval has passed.
   */
  public TimestampWindow timestamps() {
    Duration ahead = settings.get(PdSettings.TSO_SAVE_INTERVAL);
    return new TimestampWindow(
        ahead, ahead.dividedBy(2), settings.get(PdSettings.TSO_UPDATE_INTERVAL));
  }

  /** Rejects a listening address that cannot be advertised. */
  public void requireReachable() {
    AdvertisedAddress.require(host(), settings.get(PdSettings.ADVERTISE_HOST));
  }

  /** Returns the {@code host:port} to advertise when the server listens at {@code bound}. */
  public String advertise(String bound) {
    return AdvertisedAddress.of(bound, settings.get(PdSettings.ADVERTISE_HOST));
  }
}
