package io.arrowraft.runtime.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForwardingCallTest {
  /**
   * Default methods must be forwarded too. Otherwise the wrapper would lose information, such as
   * the caller's identity.
   */
  @Test
  void overridesEveryMethodOfRpcCall() throws NoSuchMethodException {
    for (Method method : RpcCall.class.getDeclaredMethods()) {
      assertThat(
              ForwardingCall.class
                  .getMethod(method.getName(), method.getParameterTypes())
                  .getDeclaringClass())
          .as(method.getName())
          .isEqualTo(ForwardingCall.class);
    }
  }

  @Test
  void latchRunsCallbacksOnceAndImmediatelyWhenAlreadyOpen() {
    List<String> done = new ArrayList<>();
    CallbackLatch end = new CallbackLatch();
    end.whenOpen(() -> done.add("before"));
    assertThat(end.waiting()).isEqualTo(1);
    assertThat(done).isEmpty();
    end.open();
    end.open();
    end.whenOpen(() -> done.add("after"));
    assertThat(done).containsExactly("before", "after");
    assertThat(end.isOpen()).isTrue();
    assertThat(end.waiting()).isZero();
  }
}
