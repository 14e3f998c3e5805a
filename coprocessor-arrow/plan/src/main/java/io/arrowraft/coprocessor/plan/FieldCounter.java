package io.arrowraft.coprocessor.plan;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.arrowraft.coprocessor.plan.PlanException.Code;
import io.arrowraft.coprocessor.plan.proto.BuildSide;
import io.arrowraft.coprocessor.plan.proto.ColumnPath;
import io.arrowraft.coprocessor.plan.proto.EncodedPlan;
import io.arrowraft.coprocessor.plan.proto.GroupFilter;
import io.arrowraft.coprocessor.plan.proto.HashJoin;
import io.arrowraft.coprocessor.plan.proto.Type;
import io.arrowraft.coprocessor.plan.proto.VariantStep;
import java.io.IOException;
import java.util.Set;

/**
 * Counts the fields of an encoded plan without building the plan. A 2-byte field can decode to a
 * 50-byte object, so limiting the encoded size is not enough to limit the memory used by parsing.
 */
final class FieldCounter {
  /**
   * Maximum number of protobuf fields in a plan. It allows for the maximum number of expressions
   * plus a scan with the maximum number of columns.
   */
  static final int FIELDS_MAX = 250_000;

  /**
   * Maximum nesting depth of protobuf messages. Each expression level nests two messages, and a few
   * more messages enclose the root expression.
   */
  static final int MESSAGE_DEPTH_MAX = 2 * ExpressionValidator.DEPTH_MAX + 16;

  /** The fields that decode to many objects, and so count as several fields. */
  private static final Set<FieldDescriptor> EXPANDING =
      Set.of(
          GroupFilter.getDescriptor().findFieldByNumber(GroupFilter.KEY_PREFIX_FIELD_NUMBER),
          HashJoin.getDescriptor().findFieldByNumber(HashJoin.PROBE_KEYS_FIELD_NUMBER),
          HashJoin.getDescriptor().findFieldByNumber(HashJoin.OUTPUTS_FIELD_NUMBER),
          BuildSide.getDescriptor().findFieldByNumber(BuildSide.KEYS_FIELD_NUMBER),
          VariantStep.getDescriptor().findFieldByNumber(VariantStep.PATH_FIELD_NUMBER),
          Type.getDescriptor().findFieldByNumber(Type.NESTED_SQL_FIELD_NUMBER),
          ColumnPath.getDescriptor().findFieldByNumber(ColumnPath.FIELD_IDS_FIELD_NUMBER));

  private static final int EXPANDING_BYTES_PER_FIELD = 8;

  private final CodedInputStream input;
  private int fields;

  private FieldCounter(byte[] bytes) {
    input = CodedInputStream.newInstance(bytes);
  }

  /**
   * Returns the number of fields in an encoded plan.
   *
   * @throws PlanException if the bytes are malformed, nested too deeply or have too many fields
   */
  static int count(byte[] bytes) {
    FieldCounter counter = new FieldCounter(bytes);
    try {
      counter.visit(EncodedPlan.getDescriptor(), 0);
    } catch (IOException e) {
      throw new PlanException(Code.MALFORMED, "Malformed plan: " + e.getMessage(), e);
    }
    return counter.fields;
  }

  private void visit(Descriptor message, int depth) throws IOException {
    for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
      if (++fields > FIELDS_MAX || depth > MESSAGE_DEPTH_MAX) {
        throw new PlanException(
            Code.TOO_LARGE,
            "The encoded plan exceeds the limit of %d fields or %d levels of nested messages. Simplify the query."
                .formatted(FIELDS_MAX, MESSAGE_DEPTH_MAX));
      }
      int wireType = WireFormat.getTagWireType(tag);
      if (wireType == WireFormat.WIRETYPE_START_GROUP
          || wireType == WireFormat.WIRETYPE_END_GROUP) {
        throw new IOException("field " + WireFormat.getTagFieldNumber(tag) + " is a group");
      }
      FieldDescriptor field = message.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED
          && field != null
          && field.getType() == FieldDescriptor.Type.MESSAGE) {
        int outer = input.pushLimit(input.readRawVarint32());
        visit(field.getMessageType(), depth + 1);
        input.popLimit(outer);
      } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED
          && field != null
          && EXPANDING.contains(field)) {
        int length = input.readRawVarint32();
        input.skipRawBytes(length);
        fields += length / EXPANDING_BYTES_PER_FIELD;
      } else {
        input.skipField(tag);
      }
    }
  }
}
