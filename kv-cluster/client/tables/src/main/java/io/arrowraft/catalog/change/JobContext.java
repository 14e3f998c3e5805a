package io.arrowraft.catalog.change;

import io.arrowraft.catalog.lease.FenceWait;
import io.arrowraft.kv.txn.Transactions;

/** The parts of a client that its jobs share. */
record JobContext(
    Transactions transactions, FenceWait fence, TableRecords tables, RowEstimate estimate) {}
