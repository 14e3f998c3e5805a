package io.arrowraft.pd.unsaferecovery;

import com.google.protobuf.ByteString;

/**
 * A key range that no working region serves, and how unsafe recovery rebuilds it.
 *
 * @param end exclusive; empty for the end of the key space
 * @param storeId the store on which the new region is created
 * @param regionId the region whose replica on that store provides the data; 0 if there is none
 */
public record LostRange(ByteString start, ByteString end, long storeId, long regionId, Loss loss) {

  /** The data that is missing after the range has been rebuilt. */
  public enum Loss {
    /** At most the latest writes, which had reached only the failed stores. */
    RECENT_WRITES,
    /** An unknown number of writes: the replica was known to lag behind its region. */
    LAGGING_REPLICA,
    /** All data: no intact replica survives, so the range is re-created empty. */
    ALL_DATA
  }
}
