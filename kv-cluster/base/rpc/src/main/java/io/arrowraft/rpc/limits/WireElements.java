package io.arrowraft.rpc.limits;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.io.IOException;

/**
 * Limits the number of objects that parsing a request allocates. Field limits are checked only
 * after parsing, which is too late to protect the heap: an empty nested message takes two bytes on
 * the wire but at least 32 bytes in memory.
 */
public final class WireElements {
  /**
   * The largest encoded size at which a message cannot exceed the element limit, and so need not be
   * checked.
   */
  public static final int UNCHECKED_BYTES_MAX = 1 << 20;

  /**
   * Maximum total number of nested messages, strings and byte arrays in a request. For comparison,
   * a request with 262,144 mutations has 786,432.
   */
  private static final int ELEMENTS_MAX = 2 << 20;

  /**
   * The number of elements that an unknown field counts as. The parser stores each unknown field in
   * a map entry with several lists.
   */
  private static final int UNKNOWN_FIELD_ELEMENTS = 4;

  /** The protobuf parser's recursion limit. */
  private static final int DEPTH_MAX = 100;

  /**
   * How many numbers in a repeated field count as one element. Each number takes at least one byte
   * on the wire.
   */
  private static final int NUMBERS_PER_ELEMENT = 4;

  private final CodedInputStream in;
  private long elements;
  private long numbers;

  private WireElements(byte[] encoded) {
    this.in = CodedInputStream.newInstance(encoded);
  }

  /**
   * Checks an encoded message without parsing it.
   *
   * @throws RpcException if it has too many elements
   * @throws IOException if it is malformed
   */
  public static void check(Descriptor type, byte[] encoded) throws IOException {
    WireElements counter = new WireElements(encoded);
    counter.count(type, 0);
    if (counter.exceeded()) {
      throw new RpcException(
          RpcStatus.INVALID_ARGUMENT,
          "%s is too large: it has more than %d fields and list elements. Send several smaller requests."
              .formatted(type.getName(), ELEMENTS_MAX));
    }
  }

  private boolean exceeded() {
    return elements + numbers / NUMBERS_PER_ELEMENT > ELEMENTS_MAX;
  }

  private void count(Descriptor type, int depth) throws IOException {
    if (depth > DEPTH_MAX) {
      throw new InvalidProtocolBufferException("too many levels of nesting");
    }
    while (!exceeded() && !in.isAtEnd()) {
      int tag = in.readTag();
      int wireType = WireFormat.getTagWireType(tag);
      boolean delimited = wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field != null && delimited && field.isPackable()) {
        int bytes = in.readRawVarint32();
        in.skipRawBytes(bytes);
        numbers += bytes;
      } else if (field == null || field.getLiteType().getWireType() != wireType) {
        if (wireType == WireFormat.WIRETYPE_START_GROUP) {
          // Skipping a group would hide the fields in it, and proto3 has no groups.
          throw new InvalidProtocolBufferException("groups are not supported");
        }
        in.skipField(tag);
        elements += UNKNOWN_FIELD_ELEMENTS;
      } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        elements++;
        int outer = in.pushLimit(in.readRawVarint32());
        count(field.getMessageType(), depth + 1);
        in.popLimit(outer);
      } else {
        in.skipField(tag);
        elements += delimited ? 1 : 0;
        numbers += !delimited && field.isRepeated() ? 1 : 0;
      }
    }
  }
}
