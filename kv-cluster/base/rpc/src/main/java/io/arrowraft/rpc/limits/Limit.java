package io.arrowraft.rpc.limits;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.ProtocolMessageEnum;
import io.arrowraft.proto.limits.BytesLimit;
import io.arrowraft.proto.limits.Definition;
import io.arrowraft.proto.limits.ItemsLimit;
import io.arrowraft.proto.limits.LimitOptions;
import java.util.Optional;

/**
 * One named limit of {@code arrowraft/limits.proto}.
 *
 * @param kind a {@code BytesLimit}, {@code ItemsLimit} or {@code NumberKind}
 */
public record Limit(ProtocolMessageEnum kind, Definition definition) {
  public static Limit of(ProtocolMessageEnum kind) {
    return new Limit(
        kind, kind.getValueDescriptor().getOptions().getExtension(LimitOptions.definition));
  }

  /** Returns the size limit of a string or bytes field, if it declares one. */
  public static Optional<Limit> bytesOf(FieldDescriptor field) {
    return declared(field.getOptions().getExtension(LimitOptions.bytes));
  }

  /** Returns the limit on the number of elements of a repeated or map field, if it declares one. */
  public static Optional<Limit> itemsOf(FieldDescriptor field) {
    return declared(field.getOptions().getExtension(LimitOptions.items));
  }

  /**
   * Returns the limit of an integer field, given by its declared {@code NumberKind}, if it declares
   * one.
   */
  public static Optional<Limit> numberOf(FieldDescriptor field) {
    return declared(field.getOptions().getExtension(LimitOptions.number));
  }

  private static Optional<Limit> declared(ProtocolMessageEnum kind) {
    return kind.getNumber() == 0 ? Optional.empty() : Optional.of(of(kind));
  }

  /** Returns the largest valid size, count or value. */
  public int max() {
    return Math.toIntExact(definition.getMax());
  }

  /**
   * Returns whether this limit has a maximum. Some {@code NumberKind} limits have none and accept
   * every value.
   */
  public boolean hasMax() {
    return definition.getMax() != 0;
  }

  /** Returns a violation if {@code actual}, compared as unsigned, exceeds this limit. */
  public Optional<LimitViolation> check(String field, long actual) {
    return Long.compareUnsigned(actual, max()) > 0
        ? Optional.of(new LimitViolation(this, field, actual))
        : Optional.empty();
  }

  /** Formats a size, count or value with the unit of this limit, such as {@code 512 bytes}. */
  String quantity(long value) {
    String unit =
        kind instanceof BytesLimit ? " bytes" : kind instanceof ItemsLimit ? " items" : "";
    return Long.toUnsignedString(value) + unit;
  }
}
