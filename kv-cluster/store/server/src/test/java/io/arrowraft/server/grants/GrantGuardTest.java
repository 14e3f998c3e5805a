package io.arrowraft.server.grants;

import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.deadlock.WaitForEntry;
import io.arrowraft.proto.kvrpcpb.Deadlock;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.GetResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.PessimisticLockResponse;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.security.GrantAuthority;
import io.arrowraft.runtime.security.KeyAccess;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.server.fakes.TestCall;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class GrantGuardTest {
  private static final RpcMethod<GetRequest, GetResponse> GET =
      RpcMethods.of(TikvGrpc.getKvGetMethod());
  private static final GetResponse SERVED = GetResponse.newBuilder().setNotFound(true).build();

  @Test
  void onlyAdministratorsAreServedWhileTheGrantsCannotBeRead() {
    assertThat(get(Role.CLIENT).getRegionError().getServerIsBusy().getReason())
        .contains("the grants cannot be read");
    assertThat(get(Role.ADMINISTRATOR)).isEqualTo(SERVED);
  }

  @Test
  void unknownRequestTypeRequiresTheAdminPrivilege() {
    assertThat(new RequestAccesses().of(SERVED))
        .extracting(KeyAccess::kind)
        .containsExactly(KeyAccess.Kind.UNCONFINED);
  }

  @Test
  void deadlockOmitsTheKeysThatTheUserMayNotRead() {
    WaitForEntry own = WaitForEntry.newBuilder().setTxn(1).setKey(utf8("own")).build();
    WaitForEntry other = WaitForEntry.newBuilder().setTxn(2).build();
    HiddenKeys hidden = new HiddenKeys(Bytes.ofUtf8("own")::equals);
    PessimisticLockResponse response =
        deadlock(own, other.toBuilder().setKey(utf8("secret")).setKeyHash(7).build());

    assertThat(HiddenKeys.mayApplyTo(response)).isTrue();
    assertThat(hidden.removeFrom(response)).isEqualTo(deadlock(own, other));
  }

  @Test
  void regionErrorOmitsTheBoundariesThatTheUserMayNotRead() {
    ByteString own = ByteString.copyFrom(Memcomparable.encode(Bytes.ofUtf8("own")));
    Region shown = Region.newBuilder().setEndKey(own).build();
    GetResponse.Builder expected = GetResponse.newBuilder();
    expected.getRegionErrorBuilder().getEpochNotMatchBuilder().addCurrentRegions(shown);
    expected.getRegionErrorBuilder().getKeyNotInRegionBuilder().setRegionId(2);
    GetResponse.Builder response = expected.build().toBuilder();
    response.getRegionErrorBuilder().getKeyNotInRegionBuilder().setEndKey(utf8("secret"));
    response
        .getRegionErrorBuilder()
        .getEpochNotMatchBuilder()
        .addCurrentRegions(Region.newBuilder().setStartKey(own).setEndKey(utf8("secret")));

    assertThat(HiddenKeys.mayApplyTo(response.build())).isTrue();
    assertThat(new HiddenKeys(Bytes.ofUtf8("own")::equals).removeFrom(response.build()))
        .isEqualTo(expected.build());
  }

  private static PessimisticLockResponse deadlock(WaitForEntry... chain) {
    return PessimisticLockResponse.newBuilder()
        .addErrors(
            KeyError.newBuilder()
                .setDeadlock(Deadlock.newBuilder().addAllWaitChain(List.of(chain))))
        .build();
  }

  @SuppressWarnings("unchecked") // The service has only the method GET.
  private static GetResponse get(Role role) {
    RpcService service =
        RpcService.named(TikvGrpc.SERVICE_NAME)
            .unary(GET, (request, call) -> CompletableFuture.completedFuture(SERVED))
            .build();
    RpcService guarded = new GrantGuard(new UnreadableGrants(), null).guard(service);
    var binding =
        (RpcService.Binding<GetRequest, GetResponse>) guarded.bindings().values().iterator().next();
    return binding
        .unary()
        .handle(GetRequest.getDefaultInstance(), new TestCall().withRole(role))
        .toCompletableFuture()
        .join();
  }

  private static final class UnreadableGrants implements GrantAuthority {
    private static <T> CompletableFuture<T> failed() {
      return CompletableFuture.failedFuture(new IllegalStateException("no leader"));
    }

    @Override
    public CompletableFuture<Map<Bytes, Denial>> check(
        String user, List<KeyAccess> accesses, long startTs) {
      return failed();
    }

    @Override
    public CompletableFuture<Boolean> mayImportUnrecorded(String user, KeyRange range) {
      return failed();
    }

    @Override
    public Optional<String> describeCatalogChange(KeyAccess write) {
      return Optional.empty();
    }

    @Override
    public CompletableFuture<OptionalLong> reserveTableId(
        String user, String namespace, String table) {
      return failed();
    }

    @Override
    public CompletableFuture<Boolean> runSchemaChange(String user, String namespace, String table) {
      return failed();
    }

    @Override
    public CompletableFuture<OptionalLong> outcome(Bytes primary, long startTs) {
      return failed();
    }

    @Override
    public CompletableFuture<LockStatus> status(Bytes primary, long startTs, long callerTs) {
      return failed();
    }

    @Override
    public CompletableFuture<LockStatus> statusOfLock(Bytes key, long startTs, long callerTs) {
      return failed();
    }

    @Override
    public CompletableFuture<Void> resolveLocks(Bytes start, Bytes end, long maxTs) {
      return failed();
    }

    @Override
    public CompletableFuture<List<KeyRange>> hiddenRanges(String user) {
      return failed();
    }

    @Override
    public CompletableFuture<Predicate<Bytes>> visibleKeys(String user) {
      return failed();
    }

    @Override
    public CompletableFuture<OptionalLong> decide(Bytes primary, long startTs) {
      return failed();
    }
  }
}
