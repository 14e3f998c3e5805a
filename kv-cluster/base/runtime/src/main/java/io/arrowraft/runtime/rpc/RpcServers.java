package io.arrowraft.runtime.rpc;

import java.util.List;

/** Creates RPC servers. */
public interface RpcServers {
  /**
   * Starts a server for the given services.
   *
   * @param host the address to listen on
   * @param port the port, or 0 for any free port
   * @throws RpcException with status {@link RpcStatus#UNAVAILABLE} if the address is in use; the
   *     message includes the address
   */
  RpcServer bind(String host, int port, List<RpcService> services);
}
