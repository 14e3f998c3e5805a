package io.arrowraft.rpc.grpc;

import com.google.protobuf.Message;
import io.arrowraft.rpc.limits.WireElements;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.io.InputStream;

/**
 * Parses the requests that a server receives. Large requests are first checked with {@link
 * WireElements} to limit the memory that parsing allocates. A rejection is returned as a value,
 * because gRPC reports any exception from a marshaller as {@code UNKNOWN}, without its message.
 */
final class RequestMarshaller<Q> implements Marshaller<RequestMarshaller.Parsed<Q>> {
  /** Either a request or the reason for rejecting it. The other component is null. */
  record Parsed<Q>(Q request, RpcException rejection) {
    Q orThrow() {
      if (rejection != null) {
        throw rejection;
      }
      return request;
    }
  }

  private final Marshaller<Q> plain;

  /**
   * The default instance of the request type, or null if the requests are not protobuf messages.
   */
  private final Message prototype;

  private RequestMarshaller(Marshaller<Q> plain) {
    this.plain = plain;
    this.prototype =
        plain instanceof PrototypeMarshaller<Q> typed
                && typed.getMessagePrototype() instanceof Message message
            ? message
            : null;
  }

  /** Returns a copy of the method that parses its requests with this marshaller. */
  static <Q, R> MethodDescriptor<Parsed<Q>, R> checked(MethodDescriptor<Q, R> method) {
    return method.toBuilder(
            new RequestMarshaller<>(method.getRequestMarshaller()), method.getResponseMarshaller())
        .build();
  }

  /**
   * Wraps one of gRPC's built-in services so that this marshaller parses its requests. The wrapped
   * service responds to a rejected request with the status {@code UNKNOWN}.
   */
  static ServerServiceDefinition checked(ServerServiceDefinition service) {
    ServerServiceDefinition.Builder checked =
        ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
    service.getMethods().forEach(method -> checked.addMethod(throwing(method)));
    return checked.build();
  }

  private static <Q, R> ServerMethodDefinition<Q, R> throwing(ServerMethodDefinition<Q, R> method) {
    MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
    RequestMarshaller<Q> checked = new RequestMarshaller<>(descriptor.getRequestMarshaller());
    Marshaller<Q> requests =
        new Marshaller<>() {
          @Override
          public InputStream stream(Q request) {
            return descriptor.streamRequest(request);
          }

          @Override
          public Q parse(InputStream bytes) {
            return checked.parse(bytes).orThrow();
          }
        };
    return ServerMethodDefinition.create(
        descriptor.toBuilder(requests, descriptor.getResponseMarshaller()).build(),
        method.getServerCallHandler());
  }

  @Override
  public InputStream stream(Parsed<Q> parsed) {
    return plain.stream(parsed.orThrow());
  }

  @Override
  @SuppressWarnings("unchecked") // The prototype is an instance of Q.
  public Parsed<Q> parse(InputStream bytes) {
    try {
      // A compressed message has no known length. gRPC limits its size while it is read.
      int size = bytes instanceof KnownLength ? bytes.available() : -1;
      if (prototype == null || (size >= 0 && size <= WireElements.UNCHECKED_BYTES_MAX)) {
        return new Parsed<>(plain.parse(bytes), null);
      }
      byte[] encoded = size < 0 ? bytes.readAllBytes() : read(bytes, size);
      WireElements.check(prototype.getDescriptorForType(), encoded);
      return new Parsed<>((Q) prototype.getParserForType().parseFrom(encoded), null);
    } catch (RpcException tooLarge) {
      return new Parsed<>(null, tooLarge);
    } catch (IOException malformed) {
      String message = "The request is malformed: " + malformed.getMessage();
      return new Parsed<>(null, new RpcException(RpcStatus.INVALID_ARGUMENT, message, malformed));
    }
  }

  /**
   * Reads exactly {@code size} bytes. Unlike {@code readAllBytes}, this allocates the array only
   * once.
   */
  private static byte[] read(InputStream bytes, int size) throws IOException {
    byte[] encoded = new byte[size];
    if (bytes.readNBytes(encoded, 0, size) != size) {
      throw new IOException("it ends before its declared size of " + size + " bytes");
    }
    return encoded;
  }
}
