/** Repairs the catalog's counters after an unsafe recovery. */
package io.arrowraft.catalog.recovery;
