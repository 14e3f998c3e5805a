package io.arrowraft.server.slowlog;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.activity.RequestOrigin;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.runtime.rpc.RpcCall;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Extracts the context and the keys from a message of any method. It uses reflection, so it is
 * meant for the few requests that are slow or sampled.
 */
public final class RequestFields {
  private static final int KEY_BYTES_KEPT = 128;
  private static final int CALLER_CHARS_KEPT = 200;
  private static final Pattern CONTROL_CHARACTERS = Pattern.compile("[\\p{Cc}\\p{Cf}]");

  /** The fields that hold keys, or messages with keys. The first one that a message has counts. */
  private static final List<String> KEY_FIELDS =
      List.of(
          "key", "keys", "mutations", "pairs", "kvs", "start_key", "primary_key", "primary_lock");

  private RequestFields() {}

  /** Returns a request's context, or an empty context if it has none. */
  public static Context context(Message request) {
    return field(request, "context") instanceof Context context
        ? context
        : Context.getDefaultInstance();
  }

  /** Returns the sender, in a form that is short and safe to print on a terminal. */
  public static RequestOrigin origin(Context context, RpcCall call) {
    return RequestOrigin.newBuilder()
        .setCaller(caller(context))
        .setCertificate(printable(call.caller().certificate()))
        .build();
  }

  public static String caller(Context context) {
    return printable(context.getRequestSource());
  }

  private static String printable(String text) {
    return CONTROL_CHARACTERS
        .matcher(text.substring(0, Math.min(text.length(), CALLER_CHARS_KEPT)))
        .replaceAll("?");
  }

  /** Returns a view of the keys of a request, or of the pairs in a scan's response. */
  public static List<ByteString> keys(Message message) {
    for (String name : KEY_FIELDS) {
      Object value = field(message, name);
      if (value instanceof ByteString key) {
        return List.of(key);
      }
      if (value instanceof List<?> items) {
        return new AbstractList<>() {
          @Override
          public ByteString get(int index) {
            Object item = items.get(index);
            return (ByteString) (item instanceof Message pair ? field(pair, "key") : item);
          }

          @Override
          public int size() {
            return items.size();
          }
        };
      }
    }
    return List.of();
  }

  public static boolean hasRegionError(Message response) {
    return isSet(response, "region_error");
  }

  /** Returns whether a response reports an error about a key, such as a lock or a conflict. */
  static boolean hasKeyError(Message response) {
    return isSet(response, "error") || isSet(response, "errors");
  }

  /** Returns as much of a key as is worth keeping for display. */
  public static Bytes truncated(Bytes key) {
    return key.length() <= KEY_BYTES_KEPT
        ? key
        : Bytes.wrap(Arrays.copyOf(key.unsafeArray(), KEY_BYTES_KEPT));
  }

  private static boolean isSet(Message message, String name) {
    FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
    return field != null
        && (field.isRepeated()
            ? message.getRepeatedFieldCount(field) > 0
            : message.hasField(field));
  }

  private static Object field(Message message, String name) {
    FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
    return field == null ? null : message.getField(field);
  }
}
