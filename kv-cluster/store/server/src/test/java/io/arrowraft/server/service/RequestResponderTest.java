package io.arrowraft.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.pd.client.PdException;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.server.txn.MaxTsLimit;
import io.arrowraft.server.txn.ReadCancelledException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RequestResponderTest {
  private final RequestResponder answers =
      new RequestResponder(
          (where, cause) -> {
            throw new AssertionError(where, cause);
          },
          new MaxTsLimit(SystemTime.INSTANCE, CompletableFuture::new));

  @Test
  void mapsCancelledReadToDeadlineExceeded() {
    ErrorResponseFactory<String> form = ErrorResponseFactory.raw(Object::toString, text -> text);

    assertThatThrownBy(() -> answers.errorResponse(form, new ReadCancelledException()))
        .isInstanceOfSatisfying(
            RpcException.class,
            rejection -> assertThat(rejection.status()).isEqualTo(RpcStatus.DEADLINE_EXCEEDED));
  }

  @Test
  void mapsUnreachablePlacementDriverToRetryableRegionError() {
    ErrorResponseFactory<String> form = ErrorResponseFactory.raw(Object::toString, text -> text);

    assertThat(
            answers.errorResponse(form, new PdException(PdException.Code.UNREACHABLE, "no leader")))
        .contains("server_is_busy", "no leader");
  }
}
