package io.arrowraft.table.codec;

import static io.arrowraft.table.codec.StoredMessages.named;
import static io.arrowraft.table.codec.StoredMessages.optional;

import io.arrowraft.table.AutoId;
import io.arrowraft.table.ChangingColumn;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.MySqlType;
import io.arrowraft.table.OnUpdate;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.SchemaEvolutionState;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.proto.SchemaProtos;
import java.util.List;
import java.util.Optional;

/**
 * Serializes schemas and columns. Decoding throws {@link SchemaException} for an invalid record.
 */
public final class TableSchemaCodec {
  private TableSchemaCodec() {}

  public static byte[] encode(TableSchema schema) {
    return StoredMessages.encode(toProto(schema));
  }

  public static TableSchema decode(byte[] bytes) {
    return fromProto(StoredMessages.decode(SchemaProtos.Table.parser(), bytes));
  }

  public static SchemaProtos.Table toProto(TableSchema schema) {
    SchemaEvolutionState evolution = schema.evolution();
    SchemaProtos.Table.Builder out =
        SchemaProtos.Table.newBuilder()
            .setId(schema.tableId())
            .setName(ConstraintCodec.toProto(schema.tableName()))
            .setVersion(schema.schemaVersion())
            .setState(schema.state().name())
            .putAllProperties(schema.properties())
            .setLastColumnId(evolution.lastColumnId())
            .setLastIndexId(evolution.lastIndexId())
            .addAllFormerlyNullable(evolution.formerlyNullable());
    schema.columns().forEach(column -> out.addColumns(toProto(column)));
    schema.constraints().forEach(each -> out.addConstraints(ConstraintCodec.toProto(each)));
    evolution.narrower().forEach(column -> out.addNarrowerColumns(toProto(column)));
    for (ChangingColumn each : evolution.columns()) {
      out.addChangingColumnsBuilder()
          .setColumn(toProto(each.column()))
          .setState(each.state().name());
    }
    for (IndexSchema index : schema.indexes()) {
      out.addIndexesBuilder()
          .setId(index.id())
          .setName(index.name())
          .addAllColumnIds(index.columnIds())
          .addAllPrefixLengths(index.prefixLengths())
          .setUnique(index.unique())
          .setState(index.state().name());
    }
    if (schema.primaryKey() instanceof PrimaryKey.IntegerHandle handle) {
      out.setIntegerHandle(handle.columnId());
    } else if (schema.primaryKey() instanceof PrimaryKey.CommonHandle handle) {
      out.getCommonHandleBuilder().addAllIds(handle.columnIds());
    } else {
      out.getHiddenRowIdBuilder()
          .addAllIds(((PrimaryKey.HiddenRowId) schema.primaryKey()).leadingColumnIds());
    }
    if (schema.autoId() instanceof AutoId.Increment increment) {
      out.setIncrementAlways(increment.always());
    } else if (schema.autoId() instanceof AutoId.Random random) {
      out.setRandomShardBits(random.shardBits());
    }
    return out.build();
  }

  public static TableSchema fromProto(SchemaProtos.Table in) {
    return new TableSchema(
        in.getId(),
        ConstraintCodec.fromProto(in.getName()),
        in.getVersion(),
        fromProto(in.getColumnsList()),
        switch (in.getPrimaryKeyCase()) {
          case INTEGER_HANDLE -> new PrimaryKey.IntegerHandle(in.getIntegerHandle());
          case COMMON_HANDLE -> new PrimaryKey.CommonHandle(in.getCommonHandle().getIdsList());
          case HIDDEN_ROW_ID -> new PrimaryKey.HiddenRowId(in.getHiddenRowId().getIdsList());
          case PRIMARYKEY_NOT_SET -> throw StoredMessages.unknown("kind of primary key");
        },
        in.getIndexesList().stream()
            .map(
                index ->
                    new IndexSchema(
                        index.getId(),
                        index.getName(),
                        index.getColumnIdsList(),
                        index.getUnique(),
                        state(index.getState()),
                        index.getPrefixLengthsList()))
            .toList(),
        state(in.getState()),
        switch (in.getAutoIdCase()) {
          case INCREMENT_ALWAYS -> new AutoId.Increment(in.getIncrementAlways());
          case RANDOM_SHARD_BITS -> new AutoId.Random(in.getRandomShardBits());
          case AUTOID_NOT_SET -> AutoId.NONE;
        },
        new SchemaEvolutionState(
            in.getLastColumnId(),
            in.getLastIndexId(),
            in.getChangingColumnsList().stream()
                .map(
                    each -> new ChangingColumn(fromProto(each.getColumn()), state(each.getState())))
                .toList(),
            fromProto(in.getNarrowerColumnsList()),
            in.getFormerlyNullableList()),
        in.getPropertiesMap(),
        in.getConstraintsList().stream().map(ConstraintCodec::fromProto).toList());
  }

  private static SchemaState state(String name) {
    return named(SchemaState.values(), name);
  }

  public static SchemaProtos.Column toProto(Column column) {
    DataType type = column.declared();
    SchemaProtos.Column.Builder out =
        SchemaProtos.Column.newBuilder()
            .setId(column.id())
            .setName(column.name())
            .setType(type.sql())
            .setNullable(column.nullable());
    column
        .defaultValue()
        .ifPresent(value -> out.setDefaultValue(ConstraintCodec.encode(type, value)));
    column
        .originDefault()
        .ifPresent(value -> out.setOriginDefault(ConstraintCodec.encode(type, value)));
    column.comment().filter(text -> !text.isEmpty()).ifPresent(out::setComment);
    column.onUpdate().map(TableSchemaCodec::toProto).ifPresent(out::setOnUpdate);
    column.mysqlType().map(TableSchemaCodec::toProto).ifPresent(out::setMySqlType);
    column.collation().map(Collation::weights).ifPresent(out::setCollationWeights);
    ColumnGenerator generator = column.generator().orElse(null);
    if (generator instanceof ColumnGenerator.Identity identity) {
      out.getIdentityBuilder()
          .setStart(identity.start())
          .setStep(identity.step())
          .setAlways(identity.always());
    } else if (generator instanceof ColumnGenerator.Default given) {
      out.setDefaultExpression(ConstraintCodec.toProto(given.expression()));
    } else if (generator != null) {
      out.setComputed(ConstraintCodec.toProto(((ColumnGenerator.Computed) generator).expression()));
    }
    return out.build();
  }

  public static List<Column> fromProto(List<SchemaProtos.Column> columns) {
    return columns.stream().map(TableSchemaCodec::fromProto).toList();
  }

  private static Column fromProto(SchemaProtos.Column in) {
    DataType type = DataType.parse(in.getType());
    if (!TextType.collationOf(type)
        .map(Collation::weights)
        .orElse("")
        .equals(in.getCollationWeights())) {
      throw StoredMessages.unknown(
          "collation weights '" + in.getCollationWeights() + "' for " + type.sql());
    }
    SchemaProtos.Identity identity = in.getIdentity();
    return new Column(
        in.getId(),
        in.getName(),
        type,
        in.getNullable(),
        optional(in.hasDefaultValue(), in.getDefaultValue())
            .map(bytes -> ConstraintCodec.decode(type, bytes)),
        optional(in.hasOriginDefault(), in.getOriginDefault())
            .map(bytes -> ConstraintCodec.decode(type, bytes)),
        optional(in.hasComment(), in.getComment()),
        Optional.ofNullable(
            switch (in.getGeneratorCase()) {
              case DEFAULT_EXPRESSION ->
                  new ColumnGenerator.Default(ConstraintCodec.fromProto(in.getDefaultExpression()));
              case COMPUTED ->
                  new ColumnGenerator.Computed(ConstraintCodec.fromProto(in.getComputed()));
              case IDENTITY ->
                  new ColumnGenerator.Identity(
                      identity.getStart(), identity.getStep(), identity.getAlways());
              case GENERATOR_NOT_SET -> null;
            }),
        optional(in.hasOnUpdate(), in.getOnUpdate()).map(TableSchemaCodec::fromProto),
        optional(in.hasMySqlType(), in.getMySqlType()).map(TableSchemaCodec::fromProto));
  }

  static SchemaProtos.OnUpdate toProto(OnUpdate clause) {
    return SchemaProtos.OnUpdate.newBuilder()
        .setFractionalDigits(clause.fractionalDigits())
        .setZone(clause.zone().getId())
        .build();
  }

  static OnUpdate fromProto(SchemaProtos.OnUpdate in) {
    return new OnUpdate(in.getFractionalDigits(), ConstraintCodec.zone(in.getZone()));
  }

  static SchemaProtos.MySqlType toProto(MySqlType type) {
    return SchemaProtos.MySqlType.newBuilder()
        .setName(type.name())
        .addAllArguments(type.arguments())
        .setUnsigned(type.unsigned())
        .build();
  }

  static MySqlType fromProto(SchemaProtos.MySqlType in) {
    return new MySqlType(in.getName(), in.getArgumentsList(), in.getUnsigned());
  }
}
