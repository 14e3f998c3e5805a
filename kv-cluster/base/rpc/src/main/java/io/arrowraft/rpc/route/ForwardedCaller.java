package io.arrowraft.rpc.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.CertificateNames;
import io.arrowraft.runtime.security.Role;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Map;
import java.util.stream.Stream;

/** Encodes and verifies the original caller of a forwarded call. */
public final class ForwardedCaller {
  /** The header with the caller's role on the forwarding node and its certificate's name. */
  public static final String CALLER_HEADER = "arrowraft-forwarded-caller";

  /** The header with the address from which the forwarding node received the call. */
  public static final String PEER_HEADER = "arrowraft-forwarded-for";

  private ForwardedCaller() {}

  static Map<String, String> headers(RpcCall call) {
    Caller caller = call.caller();
    return Map.of(
        CALLER_HEADER,
        caller.role().name() + ":" + URLEncoder.encode(caller.certificate(), UTF_8),
        PEER_HEADER,
        call.peer());
  }

  /**
   * Returns the caller of a call with a {@link #CALLER_HEADER}. The header is ignored unless the
   * connection belongs to a member. The role is the lower of those that the two nodes assign.
   *
   * @param connection the caller that the connection's certificate identifies
   * @param names this node's mapping of certificates to roles
   */
  public static Caller of(String header, Caller connection, CertificateNames names) {
    if (!connection.may(Role.MEMBER)) {
      return connection;
    }
    String name = URLDecoder.decode(header.substring(header.indexOf(':') + 1), UTF_8);
    // The node's own name matters only if no members are listed. All members then share it.
    Caller here = names.caller(name, connection.certificate());
    Role there =
        Stream.of(Role.values())
            .filter(role -> header.startsWith(role.name() + ":"))
            .filter(role -> !name.isEmpty() || !names.required())
            .findFirst()
            .orElse(Role.STRANGER);
    return here.may(there) ? new Caller(name, there, here.permissions()) : here;
  }
}
