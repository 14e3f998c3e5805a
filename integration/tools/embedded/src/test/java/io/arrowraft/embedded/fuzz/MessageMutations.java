package io.arrowraft.embedded.fuzz;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.arrowraft.embedded.fuzz.RequestMutation.Cost;
import io.arrowraft.proto.limits.ItemsLimit;
import io.arrowraft.rpc.limits.Limit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Derives the mutations of a protobuf message from its descriptor and its declared limits. */
final class MessageMutations {
  /**
   * Header message types that the server handles with the same code for every method. Their
   * mutations are sampled instead of repeated for each method.
   */
  private static final Set<String> SHARED = Set.of("kvrpcpb.Context", "pdpb.RequestHeader");

  /** A store's default maximum key size, which is below the declared limit. */
  private static final int STORE_KEY_BYTES = 8 << 10;

  private static final List<String> ODD_STRINGS =
      List.of("", " ", "no port", "http://[::1]:99999/x?y#z", "../../etc/passwd", "\u0000\uFFFF");

  private MessageMutations() {}

  /** Returns mutations for each field of {@code valid} and of its nested messages. */
  static List<RequestMutation<Message>> of(Message valid) {
    List<RequestMutation<Message>> all = new ArrayList<>();
    for (FieldDescriptor field : valid.getDescriptorForType().getFields()) {
      Object sample = first(valid, field);
      boolean set = field.isRepeated() ? !list(valid, field).isEmpty() : valid.hasField(field);
      if (field.isRepeated()) {
        addListChanges(all, field);
      } else if (sample instanceof Message && (set || field.getContainingOneof() == null)) {
        all.add(
            new RequestMutation<>(
                field.getName(),
                set ? "absent" : "present",
                Cost.LOW,
                m -> set ? m.toBuilder().clearField(field).build() : withFirst(m, field, sample)));
      }
      if (set || !(sample instanceof Message)) {
        for (RequestMutation<Object> change : valueChanges(field, sample)) {
          all.add(
              new RequestMutation<>(
                  field.getName() + change.field(),
                  change.change(),
                  change.cost(),
                  m -> withFirst(m, field, change.function().apply(first(m, field)))));
        }
      }
    }
    addInvertedRange(all, valid);
    return all;
  }

  private static List<RequestMutation<Object>> valueChanges(FieldDescriptor field, Object sample) {
    List<RequestMutation<Object>> all = new ArrayList<>();
    switch (field.getJavaType()) {
      case MESSAGE -> {
        boolean shared = SHARED.contains(field.getMessageType().getFullName());
        for (RequestMutation<Message> inner : of((Message) sample)) {
          all.add(
              new RequestMutation<>(
                  "." + inner.field(),
                  inner.change(),
                  shared && inner.cost() == Cost.LOW ? Cost.HIGH : inner.cost(),
                  value -> inner.function().apply((Message) value)));
        }
      }
      case BOOLEAN -> all.add(change("flipped", Cost.LOW, value -> !(Boolean) value));
      case ENUM -> {
        field.getEnumType().getValues().forEach(each -> all.add(constant(each)));
        all.add(constant(field.getEnumType().findValueByNumberCreatingIfUnknown(99)));
      }
      case INT, LONG -> addNumbers(all, field);
      case STRING, BYTE_STRING -> addStrings(all, field);
      default -> throw new IllegalArgumentException("No mutations for " + field.getFullName());
    }
    return all;
  }

  private static void addNumbers(List<RequestMutation<Object>> all, FieldDescriptor field) {
    boolean wide = field.getJavaType() == JavaType.LONG;
    Set<Long> numbers = new TreeSet<>(List.of(0L, 1L, -1L, (long) Integer.MAX_VALUE));
    numbers.addAll(wide ? List.of(Long.MAX_VALUE, Long.MIN_VALUE) : List.of(1L << 31));
    Limit.numberOf(field)
        .filter(Limit::hasMax)
        .ifPresent(limit -> numbers.addAll(List.of((long) limit.max(), limit.max() + 1L)));
    for (long number : numbers) {
      all.add(constant(wide ? (Object) number : (Object) (int) number));
    }
  }

  private static void addStrings(List<RequestMutation<Object>> all, FieldDescriptor field) {
    boolean string = field.getJavaType() == JavaType.STRING;
    if (string) {
      ODD_STRINGS.forEach(odd -> all.add(constant(odd)));
    } else {
      all.add(constant(ByteString.EMPTY));
      all.add(constant(ByteString.copyFrom(new byte[] {-1, -1})));
    }
    // Pad the field to its declared size limit and one byte beyond. The key and the value of a map
    // entry use the limit declared for the map.
    int max = Limit.bytesOf(field).map(Limit::max).orElse(32 << 10);
    Set<Integer> sizes = new TreeSet<>(List.of(max, max + 1));
    if (max > STORE_KEY_BYTES) {
      sizes.addAll(List.of(STORE_KEY_BYTES, 17_000));
    }
    for (int size : sizes) {
      all.add(
          change(
              "padded to " + size + " bytes",
              size > 4 << 20 ? Cost.EXTREME : size > 64 << 10 ? Cost.HIGH : Cost.LOW,
              value -> {
                ByteString bytes =
                    string ? ByteString.copyFromUtf8((String) value) : (ByteString) value;
                ByteString padded =
                    bytes.concat(ByteString.copyFromUtf8("x".repeat(size))).substring(0, size);
                return string ? padded.toStringUtf8() : padded;
              }));
    }
  }

  private static void addListChanges(List<RequestMutation<Message>> all, FieldDescriptor field) {
    all.add(listChange(field, "empty", Cost.LOW, m -> List.of()));
    all.add(
        listChange(field, "duplicated", Cost.LOW, m -> Collections.nCopies(3, first(m, field))));
    all.add(
        listChange(
            field,
            "reversed",
            Cost.LOW,
            m -> {
              List<Object> reversed = new ArrayList<>(list(m, field));
              Collections.reverse(reversed);
              return reversed;
            }));
    Limit limit = Limit.itemsOf(field).orElseThrow();
    for (int count :
        new TreeSet<>(List.of(Math.min(20, limit.max()), limit.max(), limit.max() + 1))) {
      boolean splits = limit.kind() == ItemsLimit.SPLIT_KEYS && count == limit.max();
      all.add(
          listChange(
              field,
              "with " + count + " distinct items",
              splits || count > 5_000 ? Cost.EXTREME : Cost.LOW,
              m -> IntStream.range(0, count).mapToObj(i -> variant(first(m, field), i)).toList()));
    }
  }

  /** Returns a distinct copy for each {@code index}. Keys ascend with the index. */
  private static Object variant(Object value, int index) {
    String suffix = Integer.toString(10_000_000 + index);
    if (value instanceof ByteString bytes) {
      return bytes.concat(ByteString.copyFromUtf8(suffix));
    } else if (value instanceof String string) {
      return string + suffix;
    } else if (value instanceof Long number) {
      return number + index;
    } else if (value instanceof Message message) {
      Message.Builder copy = message.toBuilder();
      message
          .getAllFields()
          .forEach(
              (field, each) -> {
                if (!field.isRepeated() && !(each instanceof Message)) {
                  copy.setField(field, variant(each, index));
                }
              });
      return copy.build();
    }
    return value;
  }

  private static void addInvertedRange(List<RequestMutation<Message>> all, Message valid) {
    for (String pair : List.of("start_key end_key", "start end", "key range_end")) {
      String[] names = pair.split(" ", 2);
      FieldDescriptor start = valid.getDescriptorForType().findFieldByName(names[0]);
      FieldDescriptor end = valid.getDescriptorForType().findFieldByName(names[1]);
      if (start != null && end != null) {
        all.add(
            new RequestMutation<>(
                names[0],
                "swapped with " + names[1],
                Cost.LOW,
                m -> withFirst(withFirst(m, start, m.getField(end)), end, m.getField(start))));
        all.add(
            new RequestMutation<>(
                names[1],
                "equal to " + names[0],
                Cost.LOW,
                m -> withFirst(m, end, m.getField(start))));
      }
    }
  }

  private static RequestMutation<Message> listChange(
      FieldDescriptor field, String change, Cost cost, Function<Message, List<?>> items) {
    return new RequestMutation<>(
        field.getName(), change, cost, m -> m.toBuilder().setField(field, items.apply(m)).build());
  }

  private static RequestMutation<Object> constant(Object value) {
    String shown =
        value instanceof ByteString bytes ? bytes.size() + " bytes of 0xff" : value.toString();
    return change("= " + shown, Cost.LOW, ignored -> value);
  }

  private static RequestMutation<Object> change(
      String change, Cost cost, UnaryOperator<Object> function) {
    return new RequestMutation<>("", change, cost, function);
  }

  private static List<?> list(Message message, FieldDescriptor field) {
    return (List<?>) message.getField(field);
  }

  /** The value of a field or its first element; the default value if there is none. */
  private static Object first(Message message, FieldDescriptor field) {
    if (!field.isRepeated()) {
      return message.getField(field);
    }
    if (!list(message, field).isEmpty()) {
      return list(message, field).get(0);
    }
    return switch (field.getJavaType()) {
      case MESSAGE -> message.toBuilder().newBuilderForField(field).build();
      case ENUM -> field.getEnumType().getValues().get(0);
      case LONG -> 1L;
      case INT -> 1;
      case STRING -> "";
      default -> ByteString.EMPTY;
    };
  }

  private static Message withFirst(Message message, FieldDescriptor field, Object value) {
    if (!field.isRepeated()) {
      return message.toBuilder().setField(field, value).build();
    }
    return list(message, field).isEmpty()
        ? message.toBuilder().addRepeatedField(field, value).build()
        : message.toBuilder().setRepeatedField(field, 0, value).build();
  }
}
