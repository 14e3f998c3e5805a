package io.arrowraft.coprocessor.plan;

import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.coprocessor.plan.proto.HashJoin;
import io.arrowraft.keys.Bytes;
import java.util.Optional;
import java.util.UUID;

/** Converts a join to and from its protobuf message. */
final class JoinCodec {
  private JoinCodec() {}

  static HashJoin encode(PlanStep.HashJoin join) {
    HashJoin.Builder target =
        HashJoin.newBuilder()
            .setType(join.type().code())
            .addAllProbeKeys(join.probeKeys())
            .addAllOutputs(join.outputs());
    join.residual().ifPresent(condition -> target.setResidual(ExpressionCodec.encode(condition)));
    BuildSide side = join.build();
    var build =
        target
            .getBuildBuilder()
            .setIdHigh(side.id().getMostSignificantBits())
            .setIdLow(side.id().getLeastSignificantBits())
            .addAllKeys(side.keys());
    side.types().forEach(type -> build.addTypes(ExpressionCodec.encodeType(type)));
    side.rows()
        .ifPresent(rows -> build.setRows(UnsafeByteOperations.unsafeWrap(rows.unsafeArray())));
    return target.build();
  }

  static PlanStep.HashJoin decode(HashJoin join) {
    var build = join.getBuild();
    return new PlanStep.HashJoin(
        JoinType.ofCode(join.getType()),
        join.getProbeKeysList(),
        new BuildSide(
            new UUID(build.getIdHigh(), build.getIdLow()),
            build.getTypesList().stream().map(ExpressionCodec::decodeType).toList(),
            build.getKeysList(),
            build.getRows().isEmpty()
                ? Optional.empty()
                : Optional.of(Bytes.wrap(build.getRows().toByteArray()))),
        join.hasResidual()
            ? Optional.of(ExpressionCodec.decode(join.getResidual()))
            : Optional.empty(),
        join.getOutputsList());
  }
}
