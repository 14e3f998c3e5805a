package io.arrowraft.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.runtime.rpc.ForwardingCall;
import io.arrowraft.runtime.rpc.RpcCall;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamQuotaTest {
  private final List<Runnable> ends = new ArrayList<>();
  private final RpcCall call =
      new ForwardingCall(null) {
        @Override
        public void onEnd(Runnable action) {
          ends.add(action);
        }
      };

  @Test
  void rejectsStreamAboveQuotaUntilAnotherEnds() {
    StreamQuota<String, String> quota = new StreamQuota<>((responses, any) -> null, 2);
    quota.accept(null, call);
    quota.accept(null, call);

    assertThatThrownBy(() -> quota.accept(null, call)).hasMessageContaining("2 open streams");
    ends.get(0).run();
    quota.accept(null, call);
  }

  @Test
  void streamThatHandlerRejectsDoesNotCount() {
    StreamQuota<String, String> quota =
        new StreamQuota<>(
            (responses, any) -> {
              throw new IllegalStateException("denied");
            },
            1);

    assertThatThrownBy(() -> quota.accept(null, call)).hasMessage("denied");
    assertThatThrownBy(() -> quota.accept(null, call)).hasMessage("denied");
  }
}
