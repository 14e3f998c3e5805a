package io.arrowraft.raft.core;

/**
 * Routes each message that has passed the term check to the handler for its type. Confined to the
 * thread that owns the node.
 */
final class MessageDispatch {
  private final NodeState state;
  private final Replication replication;
  private final ReadIndexTracker reads;
  private final LeaderTransfer transfer;
  private final Elections elections;
  private final Hibernation hibernation;
  private final LogReceiver receiver;

  MessageDispatch(
      NodeState state,
      Replication replication,
      ReadIndexTracker reads,
      LeaderTransfer transfer,
      Elections elections,
      Hibernation hibernation) {
    this.state = state;
    this.replication = replication;
    this.reads = reads;
    this.transfer = transfer;
    this.elections = elections;
    this.hibernation = hibernation;
    this.receiver = new LogReceiver(state);
  }

  void dispatch(Message message) {
    if (message instanceof Message.AppendRequest request) {
      follow(message.from());
      receiver.onAppend(request);
    } else if (message instanceof Message.AppendResponse response) {
      onAppendResponse(response);
    } else if (message instanceof Message.HeartbeatRequest request) {
      follow(message.from());
      receiver.onHeartbeat(request);
    } else if (message instanceof Message.HeartbeatResponse response) {
      onHeartbeatResponse(response);
    } else if (message instanceof Message.Hibernate hibernate) {
      follow(message.from());
      hibernation.onHibernate(hibernate);
    } else if (message instanceof Message.PreVoteRequest request) {
      elections.onPreVoteRequest(request);
    } else if (message instanceof Message.PreVoteResponse response) {
      elections.onPreVoteResponse(response);
    } else if (message instanceof Message.VoteRequest request) {
      elections.onVoteRequest(request);
    } else if (message instanceof Message.VoteResponse response) {
      elections.onVoteResponse(response);
    } else if (message instanceof Message.InstallSnapshot request) {
      follow(message.from());
      receiver.onSnapshot(request);
    } else if (message instanceof Message.TimeoutNow request) {
      onTimeoutNow(request);
    } else if (message instanceof Message.ReadIndexRequest request) {
      onReadIndexRequest(request);
    } else if (message instanceof Message.ReadIndexResponse response) {
      state.readStates.add(new ReadState(response.index(), response.context()));
    } else {
      throw new RaftInvariantViolation("Unknown message type: " + message);
    }
  }

  private void follow(long leader) {
    if (state.isLeader()) {
      throw new RaftInvariantViolation(
          "Two leaders in term " + state.term + ": " + state.self() + ", " + leader);
    }
    if (state.role != RaftRole.FOLLOWER || state.leaderId != leader) {
      RaftInvariantViolation.check(
          state.leaderId == 0 || state.leaderId == leader,
          "two leaders in one term",
          state.leaderId,
          leader);
      elections.becomeFollower(state.term, leader);
    }
    state.onLeaderContact();
  }

  private void onAppendResponse(Message.AppendResponse response) {
    if (!state.isLeader()) {
      return;
    }
    if (replication.onAppendResponse(response)) {
      reads.onCommitted();
    }
    transfer.onProgress(response.from());
  }

  private void onHeartbeatResponse(Message.HeartbeatResponse response) {
    if (!state.isLeader()) {
      return;
    }
    replication.onHeartbeatResponse(response);
    transfer.onRoundAcknowledgedBy(response.from(), response.round());
    reads.onRoundAcknowledged();
  }

  private void onTimeoutNow(Message.TimeoutNow request) {
    boolean current =
        request.from() == state.leaderId
            && state.roundSeen != 0
            && request.round() >= state.roundSeen;
    if (state.role == RaftRole.FOLLOWER && current) {
      elections.campaign(true);
    }
  }

  private void onReadIndexRequest(Message.ReadIndexRequest request) {
    // Drop a request that cannot be served. The follower retries before its deadline.
    if (state.isLeader() && reads.hasCapacity()) {
      reads.add(request.from(), request.context());
    }
  }
}
