package io.arrowraft.pd.etcd.rpc;

import io.arrowraft.pd.replication.GroupView;
import io.arrowraft.pd.replication.MemberLog;
import io.arrowraft.proto.etcdserverpb.ResponseHeader;
import io.arrowraft.raft.core.RaftStatus;
import java.util.Optional;

/**
 * Builds response headers with the cluster id, member id and Raft term. Must be used on the event
 * loop.
 */
final class EtcdHeaders {
  private final MemberLog log;

  EtcdHeaders(MemberLog log) {
    this.log = log;
  }

  /** Returns a response header for the given store revision. */
  ResponseHeader at(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(log.clusterId())
        .setMemberId(log.memberId())
        .setRevision(revision)
        .setRaftTerm(term())
        .build();
  }

  /** Returns the cluster id, which never changes. May be called from any thread. */
  long clusterId() {
    return log.clusterId();
  }

  /** Returns the member's Raft term, or 0 if it is not participating in the group. */
  long term() {
    return status().map(RaftStatus::term).orElse(0L);
  }

  Optional<RaftStatus> status() {
    return log.view().map(GroupView::status);
  }
}
