package io.arrowraft.embedded.fuzz;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.limits.LimitViolation;
import io.arrowraft.rpc.limits.RequestLimits;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

/** Sends the messages of one gRPC call. */
final class RpcProtocol implements Protocol<List<Message>> {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * Timeout for mutated requests that may never get a response: a watch may have nothing to report,
   * and a split may never happen.
   */
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(150);

  private static final int TEXT_MAX = 500;

  private final Map<String, RpcMethod<Message, Message>> methods = findMethods();
  private final Function<String, RpcClient> clients;

  /**
   * @param clients returns, for an address, a client that sends that node's cluster identity
   */
  RpcProtocol(Function<String, RpcClient> clients) {
    this.clients = clients;
  }

  @Override
  public List<Message> parse(Seed seed, List<String> messages) {
    Message empty = methods.get(seed.call()).requests().decode(InputStream.nullInputStream());
    List<Message> parsed = new ArrayList<>();
    for (String text : messages) {
      Message.Builder builder = empty.toBuilder();
      try {
        TextFormat.merge(text, builder);
      } catch (TextFormat.ParseException malformed) {
        throw new IllegalArgumentException(seed.call() + ": " + text, malformed);
      }
      parsed.add(builder.build());
    }
    return parsed.isEmpty() ? List.of(empty) : parsed;
  }

  @Override
  public List<RequestMutation<List<Message>>> mutations(List<Message> valid) {
    List<RequestMutation<List<Message>>> all = new ArrayList<>();
    for (int i = 0; i < valid.size(); i++) {
      int index = i;
      for (RequestMutation<Message> each : MessageMutations.of(valid.get(i))) {
        all.add(
            new RequestMutation<>(
                each.field(),
                each.change(),
                each.cost(),
                messages -> {
                  List<Message> changed = new ArrayList<>(messages);
                  changed.set(index, each.function().apply(messages.get(index)));
                  return changed;
                }));
      }
    }
    return all;
  }

  @Override
  public FuzzResult send(Seed seed, String address, List<Message> request, boolean mutated) {
    // The transport rejects a message above 64 MiB before it is parsed.
    if (request.stream()
        .anyMatch(m -> FuzzExclusions.excludes(m) || m.getSerializedSize() > 64 << 20)) {
      return new FuzzResult("not sent", "");
    }
    Optional<LimitViolation> violation = RequestLimits.check(request.get(0));
    boolean mayHang = seed.options().containsKey("endless") || seed.name().equals("SplitRegions");
    Duration timeout = mutated && mayHang && violation.isEmpty() ? SHORT_TIMEOUT : TIMEOUT;
    long start = System.nanoTime();
    String error;
    try {
      error = errorIn(call(seed, address, request, timeout));
    } catch (CompletionException failure) {
      RpcException status = (RpcException) Async.cause(failure);
      error = status.toString();
      boolean timedOut = System.nanoTime() - start >= TIMEOUT.toNanos();
      // TiKV's protocol prescribes UNKNOWN for a store that does not exist.
      boolean unexpected =
          status.status() == RpcStatus.UNKNOWN && !error.contains("invalid store ID");
      if (timedOut || unexpected || status.status() == RpcStatus.INTERNAL) {
        return new FuzzResult(error, shortened(error));
      }
    }
    if (violation.isPresent() && !error.contains(violation.get().message())) {
      return new FuzzResult(
          error, "expected " + violation.get().message() + " but got " + shortened(error));
    }
    return new FuzzResult(shortened(error), "");
  }

  /**
   * Returns the responses, or throws {@link CompletionException} if the call fails with a status.
   */
  List<Message> call(Seed seed, String address, List<Message> request) {
    return call(seed, address, request, TIMEOUT);
  }

  private List<Message> call(Seed seed, String address, List<Message> request, Duration timeout) {
    RpcMethod<Message, Message> method = methods.get(seed.call());
    RpcClient client = clients.apply(address);
    if (method.kind() == RpcMethod.Kind.UNARY) {
      return List.of(client.call(address, method, request.get(0), timeout).join());
    }
    boolean endless = seed.options().containsKey("endless");
    List<Message> responses = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> done = new CompletableFuture<>();
    RpcStream<Message> stream =
        client.open(
            address,
            method,
            timeout,
            new RpcReceiver<>() {
              @Override
              public void onMessage(Message response) {
                responses.add(response);
                if (endless) {
                  done.complete(null);
                }
              }

              @Override
              public void onComplete() {
                done.complete(null);
              }

              @Override
              public void onError(RpcException failure) {
                done.completeExceptionally(failure);
              }
            });
    stream.request(Integer.MAX_VALUE);
    request.forEach(stream::send);
    stream.complete();
    done.join();
    if (endless) {
      stream.fail(new RpcException(RpcStatus.CANCELLED, "the first response is enough"));
    }
    return responses;
  }

  /** The first error field that is set in a value, at any depth; empty if there is none. */
  static String errorIn(Object value) {
    if (value instanceof List<?> list) {
      return list.stream()
          .map(RpcProtocol::errorIn)
          .filter(e -> !e.isEmpty())
          .findFirst()
          .orElse("");
    }
    if (value instanceof Message message) {
      for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
        String name = field.getKey().getName();
        boolean isError = name.endsWith("error") || name.equals("errors");
        String error = isError ? name + ": " + field.getValue() : errorIn(field.getValue());
        if (!error.isEmpty()) {
          return error;
        }
      }
    }
    return "";
  }

  private static String shortened(String text) {
    return text.substring(0, Math.min(TEXT_MAX, text.length())).replaceAll("\\s+", " ");
  }

  /**
   * Discovers the RPC methods from the generated classes, so a new service needs no change here.
   */
  private static Map<String, RpcMethod<Message, Message>> findMethods() {
    try {
      Path place =
          Path.of(TikvGrpc.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (Files.isDirectory(place)) {
        return methodsIn(place);
      }
      try (FileSystem jar = FileSystems.newFileSystem(place)) {
        return methodsIn(jar.getPath("/"));
      }
    } catch (IOException | ReflectiveOperationException | URISyntaxException failure) {
      throw new IllegalStateException("The generated services cannot be listed", failure);
    }
  }

  @SuppressWarnings("unchecked") // Every generated method takes and returns protobuf messages.
  private static Map<String, RpcMethod<Message, Message>> methodsIn(Path root)
      throws IOException, ReflectiveOperationException {
    Map<String, RpcMethod<Message, Message>> methods = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(each -> each.toString().endsWith("Grpc.class")).toList()) {
        String name = root.relativize(file).toString().replace('/', '.').replace(".class", "");
        var service =
            (ServiceDescriptor) Class.forName(name).getMethod("getServiceDescriptor").invoke(null);
        for (MethodDescriptor<?, ?> method : service.getMethods()) {
          methods.put(
              method.getFullMethodName(), (RpcMethod<Message, Message>) RpcMethods.of(method));
        }
      }
    }
    return methods;
  }
}
