package io.arrowraft.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.GetResponse;
import io.arrowraft.proto.kvrpcpb.RawGetResponse;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.region.RegionErrors;
import java.util.List;
import org.junit.jupiter.api.Test;

class EncodedBoundsTest {
  private static final ByteString RAW = ByteString.copyFromUtf8("customer/0100");
  private static final ByteString NEXT_RAW = ByteString.copyFromUtf8("customer/0200");
  private static final ByteString ENCODED =
      ByteString.copyFrom(Memcomparable.encodedBound(Bytes.ofUtf8("customer/0100")).toByteArray());

  private final Region left = region(1, ByteString.EMPTY, RAW);
  private final Region middle = region(2, RAW, NEXT_RAW);
  private final Region right = region(3, NEXT_RAW, ByteString.EMPTY);
  private final Error epochNotMatch =
      RegionErrors.epochNotMatch(1, List.of(left, middle, right)).error();

  private static Region region(long id, ByteString start, ByteString end) {
    return Region.newBuilder().setId(id).setStartKey(start).setEndKey(end).build();
  }

  @Test
  void returnsDecodableRegionBoundsToTransactionalClients() {
    ErrorResponseFactory<GetResponse> form =
        ErrorResponseFactory.transactional(
            error -> GetResponse.newBuilder().setRegionError(error).build(),
            error -> GetResponse.newBuilder().setError(error).build());
    List<Region> reported =
        form.regionError()
            .apply(epochNotMatch)
            .getRegionError()
            .getEpochNotMatch()
            .getCurrentRegionsList();
    assertThat(reported).extracting(Region::getId).containsExactly(1L, 3L);
    assertThat(reported.get(0).getEndKey()).isEqualTo(ENCODED);
    assertThat(reported.get(1).getStartKey()).isEqualTo(ENCODED);
    assertThat(reported.get(1).getStoredStartKey())
        .as("the stored bound, used by the Arrowraft client")
        .isEqualTo(NEXT_RAW);

    Error outside = RegionErrors.keyNotInRegion(new byte[] {1}, middle).error();
    assertThat(form.regionError().apply(outside).getRegionError().getKeyNotInRegion().getStartKey())
        .isEqualTo(ENCODED);
  }

  @Test
  void returnsUnchangedRegionBoundsToRawClients() {
    ErrorResponseFactory<RawGetResponse> form =
        ErrorResponseFactory.raw(
            error -> RawGetResponse.newBuilder().setRegionError(error).build(),
            error -> RawGetResponse.newBuilder().setError(error).build());
    assertThat(form.regionError().apply(epochNotMatch).getRegionError()).isEqualTo(epochNotMatch);
  }
}
