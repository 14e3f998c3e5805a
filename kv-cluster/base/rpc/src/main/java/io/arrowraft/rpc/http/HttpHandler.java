package io.arrowraft.rpc.http;

import java.util.concurrent.CompletionStage;

/** Handles HTTP requests. Implementations must be thread-safe and must not block. */
@FunctionalInterface
public interface HttpHandler {
  /**
   * Handles one request.
   *
   * @return the response; a failed stage produces status 500 with the failure's message
   */
  CompletionStage<HttpResult> handle(HttpRequest request);
}
