package io.arrowraft.rpc.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.arrowraft.proto.backup.BackupLocation;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.security.AccessRule;
import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.security.AuditLog.Outcome;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.Effect;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.security.RoleTable;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HexFormat;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Writes administrative calls to the audit log: every RPC that {@code roles.txt} reserves for
 * administrators unless it only reads, and every HTTP request that can change something.
 */
final class AuditedCalls {
  /** Matches the names of parameters whose values may be secrets or the keys of rows. */
  private static final Pattern CONFIDENTIAL =
      Pattern.compile("password|secret|token|credential|key", Pattern.CASE_INSENSITIVE);

  /** Matches a URL with user information or a query, either of which may contain credentials. */
  private static final Pattern URL_SECRET = Pattern.compile("[@?]");

  private static final Set<String> RANGE_BOUNDS = Set.of("start_key", "end_key");
  private static final Set<String> ERROR_FIELDS = Set.of("error", "region_error");

  private AuditedCalls() {}

  static AuditLog.Actor actor(Caller caller, SocketAddress remote) {
    return new AuditLog.Actor(
        caller.certificate(),
        remote instanceof InetSocketAddress inet
            ? inet.getHostString() + ":" + inet.getPort()
            : String.valueOf(remote));
  }

  /** Returns the binding itself, unless its method is an administrative change. */
  static <Q, R> RpcService.Binding<Q, R> of(RpcService.Binding<Q, R> binding) {
    String method = binding.method().fullName();
    AccessRule rule = RoleTable.instance().all().get(method);
    // The keys of the etcd API are application data.
    if (rule == null
        || rule.role() != Role.ADMINISTRATOR
        || rule.effect().filter(is -> is == Effect.READ || is == Effect.ETCD_WRITE).isPresent()) {
      return binding;
    }
    // A caller that lacks the role is recorded by the role check.
    if (binding.unary() == null) {
      return new RpcService.Binding<>(
          binding.method(),
          null,
          (responses, call) -> {
            if (call.caller().may(rule)) {
              call.audit(method, Outcome.PERMITTED, "");
            }
            return binding.stream().accept(responses, call);
          });
    }
    return new RpcService.Binding<>(
        binding.method(),
        (request, call) ->
            started(() -> binding.unary().handle(request, call))
                .whenComplete(
                    (response, failure) -> {
                      if (call.caller().may(rule)) {
                        call.audit(
                            method + arguments((Message) request),
                            failure != null || hasError((Message) response)
                                ? Outcome.FAILED
                                : Outcome.SUCCEEDED,
                            "");
                      }
                    }),
        null);
  }

  private static <T> CompletionStage<T> started(Supplier<CompletionStage<T>> handler) {
    try {
      return handler.get();
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /** Lists numbers, flags, range bounds and backup locations. Other fields may contain secrets. */
  static String arguments(Message request) {
    StringJoiner shown = new StringJoiner(" ", " ", "").setEmptyValue("");
    request
        .getAllFields()
        .forEach(
            (field, value) -> {
              JavaType type = field.getJavaType();
              if (value instanceof ByteString key && RANGE_BOUNDS.contains(field.getName())) {
                shown.add(field.getName() + "=" + HexFormat.of().formatHex(key.toByteArray()));
              } else if (value instanceof BackupLocation location) {
                String url = location.getUrl();
                shown.add("location=" + (URL_SECRET.matcher(url).find() ? "(omitted)" : url));
              } else if (type != JavaType.MESSAGE
                  && type != JavaType.STRING
                  && type != JavaType.BYTE_STRING) {
                shown.add(field.getName() + "=" + value);
              }
            });
    return shown.toString();
  }

  private static boolean hasError(Message response) {
    for (FieldDescriptor field : response.getAllFields().keySet()) {
      if (ERROR_FIELDS.contains(field.getName())
          || (field.getName().equals("header")
              && response.getField(field) instanceof Message header
              && hasError(header))) {
        return true;
      }
    }
    return false;
  }

  /** Authorizes and serves an HTTP request with {@code handler}, and records the result. */
  static CompletionStage<HttpResult> http(
      AuditLog audit,
      AuditLog.Actor actor,
      HttpRequest request,
      Supplier<CompletionStage<HttpResult>> handler) {
    boolean reads = request.method().equals("GET") || request.method().equals("HEAD");
    return started(handler)
        .whenComplete(
            (result, failure) -> {
              int status = failure == null ? result.status() : 0;
              if (status == HttpURLConnection.HTTP_FORBIDDEN) {
                audit.record(actor, describe(request), Outcome.DENIED, result.body().strip());
              } else if (!reads && status != HttpURLConnection.HTTP_NOT_FOUND) {
                // Unknown routes are skipped, because every caller could fill the log with them.
                boolean failed = failure != null || status >= HttpURLConnection.HTTP_BAD_REQUEST;
                String reason =
                    failure == null
                        ? "status " + status
                        : Async.cause(failure).getClass().getSimpleName();
                audit.record(
                    actor,
                    describe(request),
                    failed ? Outcome.FAILED : Outcome.SUCCEEDED,
                    failed ? reason : "");
              }
            });
  }

  private static String describe(HttpRequest request) {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    request
        .query()
        .forEach(
            (name, value) ->
                query.add(name + "=" + (CONFIDENTIAL.matcher(name).find() ? "(omitted)" : value)));
    String body = CONFIDENTIAL.matcher(request.body()).find() ? "(body omitted)" : request.body();
    return "%s /%s%s %s"
        .formatted(request.method(), String.join("/", request.segments()), query, body)
        .strip();
  }
}
