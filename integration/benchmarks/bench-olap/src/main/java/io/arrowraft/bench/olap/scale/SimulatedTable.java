package io.arrowraft.bench.olap.scale;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.table.row.TableKeys;
import java.util.SplittableRandom;

/**
 * The regions of a table on stores that exist only as metadata. Store {@code s} is in zone {@code s
 * % 3}, and each region has a replica in each zone.
 *
 * @param version epoch version of the regions; it must exceed that of the regions they replace
 */
record SimulatedTable(long tableId, int regions, int stores, long version) {
  private static final int ZONES = 3;
  private static final long ROWS_PER_REGION = 1_000_000;

  /** Exceeds the ids that a real cluster in the same benchmark allocates. */
  private static final long FIRST_ID = 1_000_000_000;

  /** Creates a table with one store per {@code regionsPerStore} regions. */
  static SimulatedTable of(long tableId, int regions, int regionsPerStore) {
    return new SimulatedTable(
        tableId, regions, Math.max(2 * ZONES, regions / regionsPerStore), regions + 1_000L);
  }

  Store store(int index) {
    return Store.newBuilder()
        .setId(FIRST_ID + index)
        .setAddress("127.1." + index / 256 + "." + index % 256 + ":1")
        .addLabels(StoreLabel.newBuilder().setKey("zone").setValue("zone-" + index % ZONES))
        .build();
  }

  /** Returns the first key of a region, or the end of the table for the index after the last. */
  Bytes start(int index) {
    KeyRange rows = TableKeys.tableRange(tableId);
    return index == 0
        ? rows.start()
        : index == regions
            ? rows.end()
            : Bytes.wrap(TableKeys.rowKey(tableId, index * ROWS_PER_REGION));
  }

  /** As after many splits, the order of the ids is unrelated to the order of the keys. */
  long regionId(int index) {
    return FIRST_ID * (2 + tableId % 1_000_000) + 4 * (index * 2_654_435_761L % regions);
  }

  Region region(int index) {
    Region.Builder region =
        Region.newBuilder()
            .setId(regionId(index))
            .setStartKey(boundary(index))
            .setEndKey(boundary(index + 1));
    region.getRegionEpochBuilder().setConfVer(1).setVersion(version);
    SplittableRandom random = new SplittableRandom(index);
    for (int zone = 0; zone < ZONES; zone++) {
      int store = random.nextInt((stores - zone + ZONES - 1) / ZONES) * ZONES + zone;
      region.addPeersBuilder().setId(regionId(index) + 1 + zone).setStoreId(FIRST_ID + store);
    }
    return region.build();
  }

  /** Returns the heartbeat of a full region. One region in twenty is hot. */
  RegionHeartbeatRequest.Builder heartbeat(int index) {
    Region region = region(index);
    RegionHeartbeatRequest.Builder heartbeat =
        RegionHeartbeatRequest.newBuilder()
            .setRegion(region)
            .setLeader(region.getPeers(index % ZONES))
            .setTerm(6)
            .setApproximateSize(96 << 20)
            .setApproximateKeys(ROWS_PER_REGION)
            .setBytesWritten(index % 20 == 0 ? 60 << 20 : 1 << 10);
    heartbeat.getIntervalBuilder().setEndTimestamp(60);
    return heartbeat;
  }

  private ByteString boundary(int index) {
    return ByteString.copyFrom(KeySpace.TRANSACTIONAL.regionKey(start(index)).unsafeArray());
  }
}
