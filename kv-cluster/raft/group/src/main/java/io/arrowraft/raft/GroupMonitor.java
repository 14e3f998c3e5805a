package io.arrowraft.raft;

import io.arrowraft.raft.core.InvalidRaftMessageException;
import io.arrowraft.raft.core.RaftRole;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Records a group's events in logs and metrics. Confined to the group's loop. */
final class GroupMonitor {
  private static final Logger log = LoggerFactory.getLogger(GroupMonitor.class);

  private final long groupId;
  private final long peerId;
  private final RaftMeters meters;
  private boolean rejectionLogged;

  GroupMonitor(long groupId, long peerId, RaftMeters meters) {
    this.groupId = groupId;
    this.peerId = peerId;
    this.meters = meters;
  }

  void onRole(GroupRole before, GroupRole now) {
    if (now.role() == RaftRole.CANDIDATE) {
      meters.onElection();
    } else if (now.isLeader()) {
      meters.onLeadership();
    }
    if (before.isLeader() != now.isLeader()) {
      log.atInfo()
          .addKeyValue("group", groupId)
          .addKeyValue("peer", peerId)
          .addKeyValue("role", now.role())
          .addKeyValue("term", now.term())
          .log("Raft role changed");
    }
  }

  /**
   * Records a rejected message. Only the first is logged as a warning, because a faulty sender
   * usually sends many.
   */
  void onRejected(InvalidRaftMessageException rejection) {
    meters.onMessageRejected();
    log.atLevel(rejectionLogged ? Level.DEBUG : Level.WARN)
        .addKeyValue("group", groupId)
        .addKeyValue("peer", peerId)
        .addKeyValue("reason", rejection.getMessage())
        .log("Rejected an invalid Raft message");
    rejectionLogged = true;
  }
}
