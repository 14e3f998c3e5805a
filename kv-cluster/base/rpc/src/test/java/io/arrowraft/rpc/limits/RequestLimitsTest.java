package io.arrowraft.rpc.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.arrowraft.proto.etcdserverpb.PutRequest;
import io.arrowraft.proto.etcdserverpb.RequestOp;
import io.arrowraft.proto.etcdserverpb.TxnRequest;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.SplitRegionRequest;
import io.arrowraft.proto.pd.HttpQuestion;
import io.arrowraft.proto.pdpb.AllocIDRequest;
import io.arrowraft.proto.pdpb.UpdateServiceGCSafePointRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsRequest;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class RequestLimitsTest {
  @Test
  void acceptsFieldAtLimitAndReportsSizeLimitAndRemedyForLargerField() {
    var request = UpdateServiceGCSafePointRequest.newBuilder();

    assertThat(RequestLimits.check(request.setServiceId(bytes(512)).build())).isEmpty();
    assertThat(error(request.setServiceId(bytes(513))))
        .isEqualTo(
            "UpdateServiceGCSafePointRequest.service_id is too large: 513 bytes, and the limit"
                + " NAME is 512 bytes. Use a shorter name.");
  }

  @Test
  void countsElementsEvenIfTheyAreEmpty() {
    var request = SplitRegionRequest.newBuilder();
    request.addAllSplitKeys(Collections.nCopies(2048, ByteString.EMPTY));

    assertThat(RequestLimits.check(request.build())).isEmpty();
    assertThat(error(request.addSplitKeys(ByteString.EMPTY)))
        .contains("split_keys is too large: 2049 items");
  }

  @Test
  void reportsPathOfNestedField() {
    var request =
        PrewriteRequest.newBuilder()
            .addMutations(Mutation.newBuilder().setKey(bytes(1)))
            .addMutations(Mutation.newBuilder().setKey(bytes(16_385)));

    assertThat(error(request)).startsWith("PrewriteRequest.mutations[1].key is too large: 16385");
  }

  @Test
  void measuresStringsInUtf8() {
    assertThat(error(RawGetRequest.newBuilder().setCf("é".repeat(257)))).contains("514 bytes");
  }

  @Test
  void comparesCountsAsUnsignedNumbers() {
    assertThat(RequestLimits.check(AllocIDRequest.newBuilder().setCount(10_000).build())).isEmpty();
    assertThat(error(AllocIDRequest.newBuilder().setCount(-1))).contains("4294967295");
  }

  @Test
  void checksKeysAndValuesOfMaps() {
    String tooLong = "x".repeat(50_000);

    assertThat(error(HttpQuestion.newBuilder().putQuery(tooLong, ""))).contains("query[0]");
    assertThat(error(HttpQuestion.newBuilder().putQuery("a", tooLong))).contains("50000 bytes");
  }

  @Test
  void checksRecursiveMessages() {
    var put = RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(bytes(4097)));
    var inner = RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addFailure(put));

    assertThat(error(TxnRequest.newBuilder().addSuccess(inner)))
        .startsWith("TxnRequest.success[0].request_txn.failure[0].request_put.key is too large");
  }

  @Test
  void usesEtcdErrorMessageForOversizedEtcdRequest() {
    assertThat(error(PutRequest.newBuilder().setValue(bytes(2 << 20))))
        .isEqualTo("etcdserver: request is too large");
  }

  @Test
  void doesNotCheckIndividualRequestsInsideBatchCommands() {
    var batch = BatchCommandsRequest.newBuilder().addRequestIds(1);
    batch.addRequestsBuilder().setGet(GetRequest.newBuilder().setKey(bytes(100_000)));

    assertThat(RequestLimits.check(batch.build())).isEmpty();
  }

  private static String error(Message.Builder request) {
    return RequestLimits.check(request.build()).orElseThrow().message();
  }

  private static ByteString bytes(int size) {
    return ByteString.copyFrom(new byte[size]);
  }
}
