package io.arrowraft.coprocessor.plan;

import io.arrowraft.coprocessor.plan.proto.PartitionTopN;
import io.arrowraft.coprocessor.plan.proto.TopN;

/** Converts top-N steps to and from their Protobuf messages. */
final class TopNCodec {
  private TopNCodec() {}

  static TopN encode(PlanStep.TopN step) {
    return TopN.newBuilder()
        .addAllKeys(step.keys().stream().map(TopNCodec::encodeKey).toList())
        .setCount(step.count())
        .build();
  }

  static PartitionTopN encode(PlanStep.PartitionTopN step) {
    PartitionTopN.Builder message =
        PartitionTopN.newBuilder()
            .setFunction(PartitionTopN.Function.valueOf(step.function().name()))
            .setRankMax(step.rankMax());
    step.partitionBy().forEach(key -> message.addPartitionBy(ExpressionCodec.encode(key)));
    step.orderBy().forEach(key -> message.addOrderBy(encodeKey(key)));
    return message.build();
  }

  static PlanStep decode(TopN message) {
    return new PlanStep.TopN(
        message.getKeysList().stream().map(TopNCodec::decodeKey).toList(), message.getCount());
  }

  static PlanStep decode(PartitionTopN message) {
    if (message.getFunction() == PartitionTopN.Function.UNRECOGNIZED) {
      throw new PlanException(
          PlanException.Code.UNSUPPORTED_OPERATION,
          "This store does not support the rank function " + message.getFunctionValue());
    }
    return new PlanStep.PartitionTopN(
        RankFunction.valueOf(message.getFunction().name()),
        message.getPartitionByList().stream().map(ExpressionCodec::decode).toList(),
        message.getOrderByList().stream().map(TopNCodec::decodeKey).toList(),
        message.getRankMax());
  }

  private static io.arrowraft.coprocessor.plan.proto.SortKey encodeKey(SortKey key) {
    return io.arrowraft.coprocessor.plan.proto.SortKey.newBuilder()
        .setExpression(ExpressionCodec.encode(key.expression()))
        .setDescending(key.descending())
        .setNullsFirst(key.nullsFirst())
        .build();
  }

  private static SortKey decodeKey(io.arrowraft.coprocessor.plan.proto.SortKey key) {
    return new SortKey(
        ExpressionCodec.decode(key.getExpression()), key.getDescending(), key.getNullsFirst());
  }
}
