package io.arrowraft.rpc.limits;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.arrowraft.proto.limits.LimitOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The limits of one message type, compiled from its descriptor. Immutable once compiled.
 *
 * <p>Reading a field by reflection is the expensive part, so most fields are never read. Each byte
 * of a string and each element of a list occupies at least one byte of the encoded message, so a
 * message of N bytes cannot exceed a size or count limit of N or more. Protobuf caches the encoded
 * size of every nested message. A typical request therefore costs a few comparisons.
 *
 * <p>The methods return null instead of an empty {@code Optional} because they run per element.
 */
final class MessageLimits {
  private final List<Field> fields = new ArrayList<>();

  /**
   * The largest encoded size at which a message of this type cannot exceed any limit, and so needs
   * no checks.
   */
  private int safeBytes = Integer.MAX_VALUE;

  /** A field that needs checking. Limits that do not apply are null. */
  private static final class Field {
    private FieldDescriptor descriptor;
    private Limit items;
    private Limit element;
    private MessageLimits nested;

    /**
     * The largest encoded size of the enclosing message at which this field cannot exceed its
     * limit.
     */
    private int safeBytes = Integer.MAX_VALUE;
  }

  private MessageLimits() {}

  static MessageLimits compile(Descriptor type) {
    Map<Descriptor, MessageLimits> compiled = new LinkedHashMap<>();
    MessageLimits root = compile(type, compiled);
    // Message types can be recursive (etcd's transactions), so propagate the safe sizes from nested
    // types until nothing changes.
    boolean changed = true;
    while (changed) {
      changed = false;
      for (MessageLimits each : compiled.values()) {
        changed |= each.lowerThresholds();
      }
    }
    return root;
  }

  private static MessageLimits compile(Descriptor type, Map<Descriptor, MessageLimits> compiled) {
    MessageLimits limits = compiled.get(type);
    if (limits != null) {
      return limits;
    }
    limits = new MessageLimits();
    compiled.put(type, limits);
    for (FieldDescriptor descriptor : type.getFields()) {
      Field field = new Field();
      field.descriptor = descriptor;
      field.items = Limit.itemsOf(descriptor).orElse(null);
      Optional<Limit> number = Limit.numberOf(descriptor).filter(Limit::hasMax);
      field.element = number.or(() -> Limit.bytesOf(descriptor)).orElse(null);
      if (descriptor.getJavaType() == FieldDescriptor.JavaType.MESSAGE
          && !descriptor.isMapField()
          && !descriptor.getOptions().getExtension(LimitOptions.separateRequests)) {
        field.nested = compile(descriptor.getMessageType(), compiled);
      }
      if (field.element != null) {
        // The encoded size does not bound the value of a number, so always check it.
        field.safeBytes = number.isPresent() ? 0 : field.element.max();
      }
      if (field.items != null) {
        field.safeBytes = Math.min(field.safeBytes, field.items.max());
      }
      if (field.items != null || field.element != null || field.nested != null) {
        limits.fields.add(field);
      }
    }
    return limits;
  }

  private boolean lowerThresholds() {
    int before = safeBytes;
    for (Field field : fields) {
      if (field.nested != null) {
        field.safeBytes = Math.min(field.safeBytes, field.nested.safeBytes);
      }
      safeBytes = Math.min(safeBytes, field.safeBytes);
    }
    return safeBytes != before;
  }

  /** Returns the first violation in {@code message}, or null if there is none. */
  LimitViolation check(Message message) {
    int size = message.getSerializedSize();
    if (size <= safeBytes) {
      return null;
    }
    for (Field field : fields) {
      LimitViolation violation = size <= field.safeBytes ? null : check(message, field, size);
      if (violation != null) {
        return violation;
      }
    }
    return null;
  }

  private static LimitViolation check(Message message, Field field, int size) {
    Object value = message.getField(field.descriptor);
    if (!field.descriptor.isRepeated()) {
      return checkElement(field, value, -1);
    }
    List<?> elements = (List<?>) value;
    if (field.items != null && elements.size() > field.items.max()) {
      return new LimitViolation(field.items, field.descriptor.getName(), elements.size());
    }
    if (field.element == null && (field.nested == null || size <= field.nested.safeBytes)) {
      return null;
    }
    for (int i = 0; i < elements.size(); i++) {
      LimitViolation violation = checkElement(field, elements.get(i), i);
      if (violation != null) {
        return violation;
      }
    }
    return null;
  }

  private static LimitViolation checkElement(Field field, Object value, int index) {
    if (field.nested != null) {
      LimitViolation violation = field.nested.check((Message) value);
      return violation == null ? null : violation.inside(name(field, index));
    }
    long actual = measure(value);
    return Long.compareUnsigned(actual, field.element.max()) > 0
        ? new LimitViolation(field.element, name(field, index), actual)
        : null;
  }

  private static long measure(Object value) {
    if (value instanceof ByteString bytes) {
      return bytes.size();
    }
    if (value instanceof String string) {
      return ByteString.copyFromUtf8(string).size();
    }
    if (value instanceof MapEntry<?, ?> entry) {
      return Math.max(measure(entry.getKey()), measure(entry.getValue()));
    }
    return value instanceof Integer number ? Integer.toUnsignedLong(number) : (Long) value;
  }

  private static String name(Field field, int index) {
    return field.descriptor.getName() + (index < 0 ? "" : "[" + index + "]");
  }
}
