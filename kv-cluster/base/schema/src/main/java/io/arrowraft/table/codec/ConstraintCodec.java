package io.arrowraft.table.codec;

import static io.arrowraft.table.codec.StoredMessages.named;
import static io.arrowraft.table.codec.StoredMessages.optional;

import com.google.protobuf.ByteString;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import io.arrowraft.table.RowValues;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.encoding.RowLayout;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.proto.SchemaProtos;
import io.arrowraft.table.row.RowWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.List;

/** Converts constraints, and the expressions, values and names that they consist of. */
public final class ConstraintCodec {
  private ConstraintCodec() {}

  public static SchemaProtos.TableName toProto(TableName name) {
    return SchemaProtos.TableName.newBuilder()
        .setNamespace(name.namespace())
        .setName(name.name())
        .build();
  }

  public static TableName fromProto(SchemaProtos.TableName in) {
    return new TableName(in.getNamespace(), in.getName());
  }

  public static SchemaProtos.Constraint toProto(TableConstraint constraint) {
    SchemaProtos.Constraint.Builder out =
        SchemaProtos.Constraint.newBuilder().setName(constraint.name());
    if (constraint instanceof TableConstraint.Check check) {
      out.getCheckBuilder()
          .setCondition(toProto(check.condition()))
          .setEnforcement(check.enforcement().name());
      return out.build();
    }
    TableConstraint.ForeignKey key = (TableConstraint.ForeignKey) constraint;
    SchemaProtos.Constraint.ForeignKey.Builder fields =
        out.getForeignKeyBuilder()
            .setParent(toProto(key.parent()))
            .addAllParentColumns(key.parentColumns())
            .setRely(key.rely())
            .setValidating(key.validating());
    key.columns().forEach(column -> fields.addColumns(toProto(column)));
    key.actions()
        .ifPresent(
            on -> fields.setOnDelete(on.onDelete().name()).setOnUpdate(on.onUpdate().name()));
    return out.build();
  }

  public static TableConstraint fromProto(SchemaProtos.Constraint in) {
    SchemaProtos.Constraint.ForeignKey key = in.getForeignKey();
    return switch (in.getKindCase()) {
      case CHECK ->
          new TableConstraint.Check(
              in.getName(),
              fromProto(in.getCheck().getCondition()),
              named(TableConstraint.Enforcement.values(), in.getCheck().getEnforcement()));
      case FOREIGN_KEY ->
          new TableConstraint.ForeignKey(
              in.getName(),
              key.getColumnsList().stream().map(ConstraintCodec::fromProto).toList(),
              fromProto(key.getParent()),
              key.getParentColumnsList(),
              key.getRely(),
              optional(key.hasOnDelete(), key)
                  .map(
                      on ->
                          new TableConstraint.ReferentialActions(
                              action(on.getOnDelete()), action(on.getOnUpdate()))),
              key.getValidating());
      case KIND_NOT_SET -> throw StoredMessages.unknown("kind of constraint");
    };
  }

  private static TableConstraint.ReferentialAction action(String name) {
    return named(TableConstraint.ReferentialAction.values(), name);
  }

  static SchemaProtos.Expression toProto(RowExpression expression) {
    return toProto(expression, 1);
  }

  private static SchemaProtos.Expression toProto(RowExpression expression, int depth) {
    ExpressionBinder.requireDepth(depth);
    SchemaProtos.Expression.Builder out = SchemaProtos.Expression.newBuilder();
    expression.operands().forEach(operand -> out.addOperands(toProto(operand, depth + 1)));
    if (expression instanceof RowExpression.Name name) {
      out.getNameBuilder().addAllPath(name.path());
    } else if (expression instanceof RowExpression.Reference reference) {
      out.setType(reference.type().sql())
          .getReferenceBuilder()
          .setColumnId(reference.columnId())
          .addAllFieldIds(reference.fieldIds());
    } else if (expression instanceof RowExpression.Constant constant) {
      SchemaProtos.Expression.Constant.Builder fields =
          out.setType(constant.type().sql()).getConstantBuilder();
      constant.value().ifPresent(value -> fields.setValue(encode(constant.type(), value)));
    } else if (expression instanceof RowExpression.Conversion cast) {
      out.setType(cast.type().sql()).setConversionIsImplicit(cast.implicit());
    } else if (expression instanceof RowExpression.Call call) {
      out.setCall(call.operator().name());
      call.resultType().map(DataType::sql).ifPresent(out::setType);
    } else if (expression instanceof RowExpression.FunctionCall call) {
      out.setType(call.type().sql()).setFunction(call.name());
    } else if (expression instanceof RowExpression.Declared declared) {
      out.getDeclaredBuilder()
          .setDialect(declared.dialect().name())
          .setNeedsTimeZone(declared.needsTimeZone());
    } else {
      out.setInTimeZone(((RowExpression.InTimeZone) expression).zone().getId());
    }
    return out.build();
  }

  static RowExpression fromProto(SchemaProtos.Expression in) {
    List<RowExpression> operands =
        in.getOperandsList().stream().map(ConstraintCodec::fromProto).toList();
    return switch (in.getKindCase()) {
      case NAME -> new RowExpression.Name(in.getName().getPathList());
      case REFERENCE ->
          new RowExpression.Reference(
              in.getReference().getColumnId(),
              in.getReference().getFieldIdsList(),
              DataType.parse(in.getType()));
      case CONSTANT -> {
        DataType type = DataType.parse(in.getType());
        yield new RowExpression.Constant(
            type,
            optional(in.getConstant().hasValue(), in.getConstant().getValue())
                .map(bytes -> decode(type, bytes)));
      }
      case CONVERSION_IS_IMPLICIT ->
          new RowExpression.Conversion(
              only(operands), DataType.parse(in.getType()), in.getConversionIsImplicit());
      case CALL ->
          new RowExpression.Call(
              named(RowOperator.values(), in.getCall()),
              operands,
              optional(!in.getType().isEmpty(), in.getType()).map(DataType::parse));
      case FUNCTION ->
          new RowExpression.FunctionCall(in.getFunction(), operands, DataType.parse(in.getType()));
      case DECLARED -> declared(in.getDeclared(), operands);
      case IN_TIME_ZONE -> only(operands).inTimeZone(zone(in.getInTimeZone()));
      case KIND_NOT_SET -> throw StoredMessages.unknown("kind of expression");
    };
  }

  private static RowExpression declared(
      SchemaProtos.Expression.Declared in, List<RowExpression> operands) {
    if (operands.isEmpty()) {
      throw new SchemaException("A stored text has no expression.");
    }
    return new RowExpression.Declared(
        operands.get(0),
        named(RowExpression.Declared.Dialect.values(), in.getDialect()),
        operands.subList(1, operands.size()),
        in.getNeedsTimeZone());
  }

  private static RowExpression only(List<RowExpression> operands) {
    if (operands.size() != 1) {
      throw new SchemaException("A stored conversion has " + operands.size() + " operands.");
    }
    return operands.get(0);
  }

  static ZoneId zone(String id) {
    try {
      return ZoneId.of(id);
    } catch (DateTimeException missing) {
      throw new SchemaException(
          "The schema uses the time zone "
              + id
              + ", which this Java runtime does not know. Update the runtime.",
          missing);
    }
  }

  static ByteString encode(DataType type, Object value) {
    return ByteString.copyFrom(new RowWriter().set(holderOf(type), value).toByteArray());
  }

  static Object decode(DataType type, ByteString bytes) {
    ByteBuffer row = ByteBuffer.wrap(bytes.toByteArray()).order(ByteOrder.LITTLE_ENDIAN);
    RowLayout layout = new RowLayout();
    layout.parse(row, 0, bytes.size());
    int slot = layout.find(1);
    if (slot < 0) {
      throw new SchemaException("A stored constant has no value.");
    }
    return RowValues.read(holderOf(type), row, layout.valueStart(slot), layout.valueEnd(slot));
  }

  private static Column holderOf(DataType type) {
    return Column.of(1, "constant", type, true);
  }
}
