package io.arrowraft.pd.replication;

import io.arrowraft.proto.pd.Founder;
import io.arrowraft.proto.pd.MemberIdentity;
import io.arrowraft.proto.pd.MemberRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Callbacks from the replicated state to the enclosing member, invoked on the event loop. */
public interface ReplicatedStateCallbacks {

  /**
   * The result of joining a cluster.
   *
   * @param identity the assigned member id and the cluster id
   * @param members the existing members, from which the first messages will arrive
   */
  record Admission(MemberIdentity identity, List<MemberRecord> members) {
    public Admission {
      members = List.copyOf(members);
    }
  }

  /**
   * The result of bootstrap, agreed on by all initial members.
   *
   * @param clusterId the cluster id, identical on all members
   * @param founders the name of each initial member and the random token that identifies its data
   *     directory
   */
  record BootstrapResult(long clusterId, List<Founder> founders) {
    public BootstrapResult {
      founders = List.copyOf(founders);
    }
  }

  /** Returns the {@code host:port} of this member. */
  String address();

  /**
   * Requests admission to a running cluster, retrying until it is granted.
   *
   * @param token the same for every attempt, which makes admission idempotent
   */
  CompletableFuture<Admission> join(long token);

  /**
   * Bootstraps a cluster after verifying that all other initial members also have empty
   * directories.
   *
   * @param token the token persisted in this member's directory
   */
  CompletableFuture<BootstrapResult> bootstrap(long token);

  /** Fails if other members know that this member's data directory is an older copy. */
  CompletableFuture<Void> requireLatest(long memberId, long lastIndex);

  /** Called when the cluster id becomes known or the cluster version increases. */
  void clusterChanged();

  /** Called when this member gains or loses leadership. */
  void leadershipChanged(boolean leads);

  /** Called when the membership, a member's properties or the known leader may have changed. */
  void membersChanged();

  /** Called when etcd keys or leases have changed. */
  void etcdChanged();

  /** Called when this member has been removed from the group and has stopped participating. */
  void removed();
}
