package io.arrowraft.raft;

import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.transport.RaftEnvelope;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a group's messages. Resolves each peer to its store and attaches the contents of snapshots.
 * Confined to the group's loop.
 */
final class Outbox {
  private static final Logger log = LoggerFactory.getLogger(Outbox.class);

  /** Receives the outcome of a snapshot transfer, on the group's loop. */
  interface SnapshotReport {
    void ended(long peer, boolean delivered);
  }

  private final long groupId;
  private final GroupServices services;
  private final StateMachine<?> owner;
  private final SnapshotReport report;

  Outbox(long groupId, GroupServices services, StateMachine<?> owner, SnapshotReport report) {
    this.groupId = groupId;
    this.services = services;
    this.owner = owner;
    this.report = report;
  }

  void send(Message message) {
    Optional<RaftEnvelope> envelope = addressed(message);
    if (message instanceof Message.InstallSnapshot install) {
      envelope.ifPresentOrElse(
          addressed -> sendSnapshot(addressed, install), () -> report.ended(message.to(), false));
    } else {
      envelope.ifPresent(services.transport()::send);
    }
  }

  /**
   * Wraps the message in an envelope, or returns empty if the store of the receiving peer is
   * unknown.
   */
  Optional<RaftEnvelope> addressed(Message message) {
    long store = owner.storeOf(message.to());
    return store == 0
        ? Optional.empty()
        : Optional.of(
            new RaftEnvelope(groupId, services.storeId(), store, message, owner.envelope()));
  }

  private void sendSnapshot(RaftEnvelope envelope, Message.InstallSnapshot install) {
    log.atInfo()
        .addKeyValue("group", groupId)
        .addKeyValue("to", install.to())
        .addKeyValue("index", install.snapshot().index())
        .log("Sending a snapshot");
    services
        .transport()
        .sendSnapshot(
            envelope,
            owner.open(install.snapshot()),
            delivered -> services.loop().execute(() -> report.ended(install.to(), delivered)));
  }
}
