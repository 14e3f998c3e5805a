package io.arrowraft.coprocessor.plan;

import com.google.protobuf.CodedInputStream;
import io.arrowraft.coprocessor.plan.PlanException.Code;
import io.arrowraft.coprocessor.plan.proto.Aggregate;
import io.arrowraft.coprocessor.plan.proto.ColumnSource;
import io.arrowraft.coprocessor.plan.proto.EncodedPlan;
import io.arrowraft.coprocessor.plan.proto.Node;
import io.arrowraft.coprocessor.plan.proto.PartialAggregation;
import io.arrowraft.table.ColumnSource.Metadata;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/** Encodes and decodes the plan request carried by a coprocessor request. */
public final class PlanCodec {
  /** The format version that this code writes, and the newest that it can read. */
  public static final int VERSION = 1;

  /** Maximum size of an encoded plan. */
  public static final int PLAN_BYTES_MAX = 4 << 20;

  /**
   * Maximum size of a VARIANT constant. Many objects can share long names, so validating or
   * searching a variant can take time that is quadratic in its size.
   */
  public static final int VARIANT_BYTES_MAX = 64 << 10;

  /**
   * Estimated heap size of one decoded field: its protobuf message, its plan node and their lists.
   */
  private static final long FIELD_HEAP_BYTES = 96;

  /**
   * Number of copies of a constant during decoding: in the request, the parser, the message and the
   * literal.
   */
  private static final long CONSTANT_COPIES = 4;

  private PlanCodec() {}

  /** Validates the request and encodes it. */
  public static byte[] encode(PlanRequest request) {
    PlanValidator.validate(request);
    EncodedPlan.Builder plan =
        EncodedPlan.newBuilder()
            .setVersion(VERSION)
            .setBatchRowsMax(request.batchRowsMax())
            .setMemoryLimitBytes(request.memoryLimitBytes())
            .setSessionTimeZone(request.sessionTimeZone())
            .setAnsi(request.ansi())
            .setAcceptsDictionaries(request.acceptsDictionaries())
            .setRowsOnly(request.rowsOnly())
            .setBuildsChunks(request.buildsChunks())
            .setOnlyIfCheap(request.onlyIfCheap());
    plan.addNodes(encodeScan(request.plan().scan()));
    request.plan().steps().forEach(step -> plan.addNodes(encodeStep(step)));
    byte[] bytes = plan.build().toByteArray();
    if (bytes.length > PLAN_BYTES_MAX) {
      throw new PlanException(
          Code.TOO_LARGE,
          "The plan has "
              + bytes.length
              + " bytes, but at most "
              + PLAN_BYTES_MAX
              + " are allowed");
    }
    return bytes;
  }

  private static Node encodeScan(TableScan scan) {
    Node.Builder encoded = Node.newBuilder();
    var target =
        scan.indexId().isPresent()
            ? encoded
                .getIndexScanBuilder()
                .setIndexId(scan.indexId().getAsLong())
                .getEntriesBuilder()
            : encoded.getTableScanBuilder();
    target.setTableId(scan.tableId()).setDescending(scan.descending());
    scan.columns().forEach(column -> target.addColumns(encodeColumn(column)));
    return encoded.build();
  }

  private static Node encodeStep(PlanStep step) {
    Node.Builder encoded = Node.newBuilder();
    if (step instanceof PlanStep.Selection selection) {
      var target = encoded.getSelectionBuilder();
      selection.conditions().forEach(each -> target.addConditions(ExpressionCodec.encode(each)));
    } else if (step instanceof PlanStep.Projection projection) {
      var target = encoded.getProjectionBuilder();
      projection.expressions().forEach(each -> target.addExpressions(ExpressionCodec.encode(each)));
    } else if (step instanceof PlanStep.PartialAggregation aggregation) {
      var target = encoded.getPartialAggregationBuilder();
      aggregation.groupBy().forEach(each -> target.addGroupBy(ExpressionCodec.encode(each)));
      aggregation.aggregates().forEach(each -> target.addAggregates(encodeAggregate(each)));
      aggregation
          .groupFilter()
          .ifPresent(
              filter ->
                  target
                      .getGroupFilterBuilder()
                      .addAllKeyPrefix(filter.keyPrefix())
                      .setCondition(ExpressionCodec.encode(filter.condition())));
    } else if (step instanceof PlanStep.TopN topN) {
      encoded.setTopN(TopNCodec.encode(topN));
    } else if (step instanceof PlanStep.PartitionTopN topN) {
      encoded.setPartitionTopN(TopNCodec.encode(topN));
    } else if (step instanceof PlanStep.HashJoin join) {
      encoded.setHashJoin(JoinCodec.encode(join));
    } else if (step instanceof PlanStep.Limit limit) {
      encoded.getLimitBuilder().setCount(limit.count());
    }
    return encoded.build();
  }

  private static io.arrowraft.coprocessor.plan.proto.ScanColumn encodeColumn(ScanColumn column) {
    var target =
        io.arrowraft.coprocessor.plan.proto.ScanColumn.newBuilder()
            .setColumnId(column.columnId())
            .setUnsigned(column.unsigned())
            .setType(ExpressionCodec.encodeType(column.type()));
    if (column.source() instanceof io.arrowraft.table.ColumnSource.HandlePart part) {
      target.setSource(ColumnSource.SOURCE_HANDLE_PART).setHandlePart(part.position());
    } else if (column.source() instanceof io.arrowraft.table.ColumnSource.IndexPart part) {
      target.setSource(ColumnSource.SOURCE_INDEX_PART).setHandlePart(part.position());
    } else if (column.source() instanceof io.arrowraft.table.ColumnSource.IndexHandle handle) {
      target.setSource(ColumnSource.SOURCE_INDEX_HANDLE).setHandlePart(handle.position());
    } else if (column.source() instanceof io.arrowraft.table.ColumnSource.Handle) {
      target.setSource(ColumnSource.SOURCE_HANDLE);
    } else if (column.source() instanceof Metadata metadata) {
      target.setSource(
          switch (metadata) {
            case COMMIT_TS -> ColumnSource.SOURCE_COMMIT_TS;
            case REGION_ID -> ColumnSource.SOURCE_REGION_ID;
          });
    } else if (column.path().isWhole()) {
      target.setSource(ColumnSource.SOURCE_VALUE);
    } else {
      target.setSource(ColumnSource.SOURCE_PATH).setPath(encodePath(column.path()));
    }
    column.defaultValue().ifPresent(each -> target.setDefaultValue(ExpressionCodec.encode(each)));
    return target.build();
  }

  private static io.arrowraft.coprocessor.plan.proto.ColumnPath encodePath(ColumnPath path) {
    var target =
        io.arrowraft.coprocessor.plan.proto.ColumnPath.newBuilder().addAllFieldIds(path.fieldIds());
    if (path.extraction() instanceof ColumnPath.Presence) {
      target.setPresence(true);
    } else if (path.extraction() instanceof ColumnPath.JsonText) {
      target.setJsonText(true);
    } else if (path.extraction() instanceof ColumnPath.MySqlJsonValue value) {
      target.setMysqlJson(VariantTargets.encodeJson(value));
    } else if (path.extraction() instanceof ColumnPath.SparkJsonValue value) {
      target.setSparkJson(VariantTargets.encodeJson(value));
    } else if (path.entersVariant()) {
      target.setVariant(VariantTargets.encode(path.extraction()));
    } else {
      target.setValue(true);
    }
    return target.build();
  }

  private static Aggregate encodeAggregate(AggregateCall aggregate) {
    Aggregate.Builder target =
        Aggregate.newBuilder()
            .setFunction(aggregate.function().code())
            .setType(ExpressionCodec.encodeType(aggregate.type()));
    aggregate.argument().ifPresent(each -> target.setArgument(ExpressionCodec.encode(each)));
    aggregate.ordering().ifPresent(each -> target.setOrdering(ExpressionCodec.encode(each)));
    return target.build();
  }

  /** Decodes and validates a request. Any invalid input raises a {@link PlanException}. */
  public static PlanRequest decode(byte[] bytes) {
    return decode(bytes, heapBytes -> {});
  }

  /**
   * As {@link #decode(byte[])}, with memory accounting.
   *
   * @param reserve receives an estimate of the heap bytes that decoding takes, before they are
   *     allocated; it may throw to reject the plan
   */
  public static PlanRequest decode(byte[] bytes, LongConsumer reserve) {
    if (bytes.length > PLAN_BYTES_MAX) {
      throw new PlanException(
          Code.TOO_LARGE,
          "The plan has "
              + bytes.length
              + " bytes, but at most "
              + PLAN_BYTES_MAX
              + " are allowed");
    }
    reserve.accept(FIELD_HEAP_BYTES * FieldCounter.count(bytes) + CONSTANT_COPIES * bytes.length);
    CodedInputStream input = CodedInputStream.newInstance(bytes);
    input.setRecursionLimit(FieldCounter.MESSAGE_DEPTH_MAX);
    EncodedPlan plan;
    try {
      plan = EncodedPlan.parseFrom(input);
    } catch (IOException e) {
      throw new PlanException(Code.MALFORMED, "Malformed plan: " + e.getMessage(), e);
    }
    if (plan.getVersion() < 1 || plan.getVersion() > VERSION) {
      throw new PlanException(
          Code.UNSUPPORTED_VERSION,
          "The plan has version "
              + plan.getVersion()
              + ", but this store supports versions up to "
              + VERSION);
    }
    return PlanValidator.validate(
        new PlanRequest(
            decodeSteps(plan.getNodesList()),
            plan.getBatchRowsMax(),
            plan.getMemoryLimitBytes(),
            plan.getSessionTimeZone(),
            plan.getAnsi(),
            plan.getAcceptsDictionaries(),
            plan.getRowsOnly(),
            plan.getBuildsChunks(),
            plan.getOnlyIfCheap()));
  }

  private static Plan decodeSteps(List<Node> nodes) {
    Node first = nodes.isEmpty() ? Node.getDefaultInstance() : nodes.get(0);
    if (!first.hasTableScan() && !first.hasIndexScan()) {
      throw new PlanException(Code.MALFORMED, "The first step of a plan must be a scan");
    }
    var scan = first.hasIndexScan() ? first.getIndexScan().getEntries() : first.getTableScan();
    return new Plan(
        new TableScan(
            scan.getTableId(),
            scan.getColumnsList().stream().map(PlanCodec::decodeColumn).toList(),
            scan.getDescending(),
            first.hasIndexScan()
                ? OptionalLong.of(first.getIndexScan().getIndexId())
                : OptionalLong.empty()),
        nodes.stream().skip(1).map(PlanCodec::decodeStep).toList());
  }

  private static PlanStep decodeStep(Node node) {
    return switch (node.getStepCase()) {
      case TABLE_SCAN, INDEX_SCAN ->
          throw new PlanException(Code.MALFORMED, "Only the first step of a plan may be a scan");
      case SELECTION ->
          new PlanStep.Selection(
              ExpressionCodec.decodeAll(node.getSelection().getConditionsList()));
      case PROJECTION ->
          new PlanStep.Projection(
              ExpressionCodec.decodeAll(node.getProjection().getExpressionsList()));
      case PARTIAL_AGGREGATION ->
          new PlanStep.PartialAggregation(
              ExpressionCodec.decodeAll(node.getPartialAggregation().getGroupByList()),
              node.getPartialAggregation().getAggregatesList().stream()
                  .map(PlanCodec::decodeAggregate)
                  .toList(),
              decodeGroupFilter(node.getPartialAggregation()));
      case TOP_N -> TopNCodec.decode(node.getTopN());
      case PARTITION_TOP_N -> TopNCodec.decode(node.getPartitionTopN());
      case HASH_JOIN -> JoinCodec.decode(node.getHashJoin());
      case LIMIT -> new PlanStep.Limit(node.getLimit().getCount());
      case STEP_NOT_SET ->
          throw new PlanException(
              Code.UNSUPPORTED_OPERATION,
              "The plan contains a kind of step that this store does not support");
    };
  }

  private static Optional<GroupFilter> decodeGroupFilter(PartialAggregation aggregation) {
    var filter = aggregation.getGroupFilter();
    return aggregation.hasGroupFilter()
        ? Optional.of(
            new GroupFilter(
                filter.getKeyPrefixList(), ExpressionCodec.decode(filter.getCondition())))
        : Optional.empty();
  }

  private static ScanColumn decodeColumn(io.arrowraft.coprocessor.plan.proto.ScanColumn column) {
    io.arrowraft.table.ColumnSource source =
        switch (column.getSource()) {
          case SOURCE_VALUE, SOURCE_PATH -> io.arrowraft.table.ColumnSource.VALUE;
          case SOURCE_HANDLE -> new io.arrowraft.table.ColumnSource.Handle();
          case SOURCE_HANDLE_PART ->
              new io.arrowraft.table.ColumnSource.HandlePart(column.getHandlePart());
          case SOURCE_INDEX_PART ->
              new io.arrowraft.table.ColumnSource.IndexPart(column.getHandlePart());
          case SOURCE_INDEX_HANDLE ->
              new io.arrowraft.table.ColumnSource.IndexHandle(column.getHandlePart());
          case SOURCE_COMMIT_TS -> Metadata.COMMIT_TS;
          case SOURCE_REGION_ID -> Metadata.REGION_ID;
          case SOURCE_UNSPECIFIED, UNRECOGNIZED ->
              throw new PlanException(
                  Code.UNSUPPORTED_OPERATION,
                  "Column id " + column.getColumnId() + " has an unknown source");
        };
    Optional<Expression.Literal> defaultValue = Optional.empty();
    if (column.hasDefaultValue()) {
      if (!(ExpressionCodec.decode(column.getDefaultValue()) instanceof Expression.Literal value)) {
        throw new PlanException(Code.MALFORMED, "The default value of a column must be a literal");
      }
      defaultValue = Optional.of(value);
    }
    return new ScanColumn(
        column.getColumnId(),
        ExpressionCodec.decodeType(column.getType()),
        source,
        defaultValue,
        column.getUnsigned(),
        column.getSource() == ColumnSource.SOURCE_PATH
            ? decodePath(column.getPath())
            : ColumnPath.WHOLE);
  }

  private static ColumnPath decodePath(io.arrowraft.coprocessor.plan.proto.ColumnPath path) {
    return new ColumnPath(
        path.getFieldIdsList(),
        switch (path.getExtractionCase()) {
          case VALUE -> new ColumnPath.Value();
          case PRESENCE -> new ColumnPath.Presence();
          case JSON_TEXT -> new ColumnPath.JsonText();
          case MYSQL_JSON -> VariantTargets.decodeJson(path.getMysqlJson());
          case SPARK_JSON -> VariantTargets.decodeJson(path.getSparkJson());
          case VARIANT -> VariantTargets.decode(path.getVariant());
          case EXTRACTION_NOT_SET ->
              throw new PlanException(
                  Code.UNSUPPORTED_OPERATION,
                  "The plan contains a kind of column path that this store does not support");
        });
  }

  private static AggregateCall decodeAggregate(Aggregate aggregate) {
    return new AggregateCall(
        AggregateFunction.ofCode(aggregate.getFunction()),
        aggregate.hasArgument()
            ? Optional.of(ExpressionCodec.decode(aggregate.getArgument()))
            : Optional.empty(),
        aggregate.hasOrdering()
            ? Optional.of(ExpressionCodec.decode(aggregate.getOrdering()))
            : Optional.empty(),
        ExpressionCodec.decodeType(aggregate.getType()));
  }
}
