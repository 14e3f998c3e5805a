package io.arrowraft.server.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ChangePeersCommand;
import io.arrowraft.proto.store.Family;
import io.arrowraft.proto.store.Mutation;
import io.arrowraft.proto.store.MutationKind;
import io.arrowraft.proto.store.NewRegion;
import io.arrowraft.proto.store.PeerChange;
import io.arrowraft.proto.store.RegionCommand;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.EntryType;
import io.arrowraft.raft.core.MembershipChange;
import io.arrowraft.raft.core.MembershipChange.StepKind;
import io.arrowraft.raft.core.MembershipChange.Transition;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.state.VersionedProto;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Generates a valid log entry for a region, then usually changes one field or a few bytes. */
final class CommandGenerator {
  private static final List<Long> NUMBERS =
      List.of(0L, 1L, -1L, 2L, 11L, 12L, 100L, Long.MAX_VALUE, Long.MIN_VALUE);

  private final Random random;
  private long nextId = 100;
  private long mergeIndex;

  CommandGenerator(Random random) {
    this.random = random;
  }

  Entry next(Region region, long index) {
    boolean membership = random.nextInt(5) == 0;
    byte[] data =
        membership
            ? membershipChange(region)
            : VersionedProto.encode(maybeMutate(command(region, index)));
    return new Entry(
        6,
        index,
        membership ? EntryType.MEMBERSHIP : EntryType.NORMAL,
        random.nextInt(8) == 0 ? corrupt(data) : data);
  }

  private RegionCommand command(Region region, long index) {
    RegionCommand.Builder command = RegionCommand.newBuilder().setEpoch(region.getRegionEpoch());
    Region left =
        region.toBuilder().setId(nextId++).clearStartKey().setEndKey(region.getStartKey()).build();
    switch (pick(List.of(RegionCommand.CommandCase.values()))) {
      case DATA ->
          command.getDataBuilder().addMutations(mutation(region)).addMutations(mutation(region));
      case COLLECT ->
          command.getCollectBuilder().setSafePoint(index).addMutations(mutation(region));
      case SPLIT ->
          command.getSplitBuilder().addParts(part(region, "1")).addParts(part(region, "2"));
      case PREPARE_MERGE -> {
        mergeIndex = index;
        command.getPrepareMergeBuilder().setMinIndex(index).setTarget(left);
      }
      case COMMIT_MERGE ->
          command
              .getCommitMergeBuilder()
              .setSource(left)
              .setMinIndex(6)
              .setCommit(6)
              .addEntriesBuilder()
              .setTerm(6);
      case ROLLBACK_MERGE -> command.getRollbackMergeBuilder().setCommit(mergeIndex);
      case COMPUTE_HASH -> command.getComputeHashBuilder();
      case VERIFY_HASH -> command.getVerifyHashBuilder().setIndex(index - 1);
      case INGEST ->
          command
              .getIngestBuilder()
              .addFilesBuilder()
              .setName("file")
              .setRegionId(region.getId())
              .setEpoch(region.getRegionEpoch())
              .setFirstKey(inside(region, "1"))
              .setLastKey(inside(region, "2"));
      case COMMAND_NOT_SET -> command.clearCommand();
    }
    return command.build();
  }

  private Mutation mutation(Region region) {
    return Mutation.newBuilder()
        .setKindValue(random.nextInt(MutationKind.values().length - 1))
        .setFamilyValue(random.nextInt(Family.values().length - 1))
        .setKey(inside(region, "" + random.nextInt(5)))
        .setValue(inside(region, "7"))
        .build();
  }

  private NewRegion part(Region region, String suffix) {
    NewRegion.Builder part =
        NewRegion.newBuilder().setSplitKey(inside(region, suffix)).setRegionId(nextId++);
    region.getPeersList().forEach(peer -> part.addPeerIds(nextId++));
    return part.build();
  }

  private static ByteString inside(Region region, String suffix) {
    return region.getStartKey().concat(ByteString.copyFromUtf8(suffix));
  }

  private byte[] membershipChange(Region region) {
    if (PeerChanges.isJoint(region) && random.nextBoolean()) {
      return MembershipChange.leaveJoint().encode();
    }
    StepKind kind = pick(List.of(StepKind.values()));
    Peer peer =
        kind == StepKind.REMOVE || random.nextBoolean()
            ? pick(region.getPeersList())
            : RegionFixture.peer(nextId++, nextId++);
    ChangePeersCommand context =
        ChangePeersCommand.newBuilder()
            .setEpoch(region.getRegionEpoch())
            .addChanges(
                PeerChange.newBuilder()
                    .setKind(kind == StepKind.REMOVE ? PeerChange.Kind.REMOVE : PeerChange.Kind.ADD)
                    .setPeer(
                        peer.toBuilder()
                            .setRole(
                                kind == StepKind.ADD_LEARNER ? PeerRole.Learner : PeerRole.Voter)))
            .build();
    return new MembershipChange(
            pick(
                List.of(
                    Transition.SIMPLE,
                    Transition.SIMPLE,
                    Transition.ENTER_JOINT_AUTO_LEAVE,
                    Transition.ENTER_JOINT)),
            List.of(new MembershipChange.Step(kind, peer.getId())),
            VersionedProto.encode(maybeMutate(context)))
        .encode();
  }

  private Message maybeMutate(Message message) {
    return random.nextInt(3) == 0 ? message : mutate(message);
  }

  /**
   * Changes one random field of the message, at any nesting depth. Unset members of a protobuf
   * {@code oneof} are never chosen.
   */
  private Message mutate(Message message) {
    FieldDescriptor field =
        pick(
            message.getDescriptorForType().getFields().stream()
                .filter(each -> each.getContainingOneof() == null || message.hasField(each))
                .toList());
    Message.Builder builder = message.toBuilder();
    if (!field.isRepeated()) {
      return builder.setField(field, mutate(field, message.getField(field))).build();
    }
    List<Object> values = new ArrayList<>((List<?>) message.getField(field));
    if (!values.isEmpty()) {
      int at = random.nextInt(values.size());
      switch (random.nextInt(6)) {
        case 0 -> values.remove(at);
        case 1 -> values.add(values.get(at));
        default -> values.set(at, mutate(field, values.get(at)));
      }
    }
    return builder.setField(field, values).build();
  }

  private Object mutate(FieldDescriptor field, Object value) {
    return switch (field.getJavaType()) {
      case MESSAGE -> mutate((Message) value);
      case LONG -> pick(NUMBERS);
      case INT -> pick(NUMBERS).intValue();
      case BOOLEAN -> !(Boolean) value;
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(10));
      case STRING -> pick(List.of("", "../file", "x".repeat(20_000)));
      case BYTE_STRING ->
          ByteString.copyFromUtf8(
              pick(List.of("", "a", "c", "x", "z", "d".repeat(WriteBatch.KEY_BYTES_MAX + 1))));
      case FLOAT, DOUBLE -> throw new IllegalStateException("no mutation for " + field);
    };
  }

  private byte[] corrupt(byte[] data) {
    byte[] changed =
        Arrays.copyOf(data, random.nextBoolean() ? data.length : 1 + random.nextInt(data.length));
    changed[random.nextInt(changed.length)] = (byte) random.nextInt(256);
    return changed;
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
