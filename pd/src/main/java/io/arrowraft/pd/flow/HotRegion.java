package io.arrowraft.pd.flow;

/**
 * The traffic of a hot region on one store. Writes are attributed to the leader's store, and reads
 * to the store that serves them.
 *
 * @param storeId the leader's store or, for reads, the store of the serving replica
 * @param hits the hot degree: incremented by each hot report and decremented by each cold one
 */
public record HotRegion(long regionId, long storeId, Rates rates, int hits) {}
