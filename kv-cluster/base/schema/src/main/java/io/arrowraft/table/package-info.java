/**
 * Table schemas and the codecs for keys, rows and index entries, in TiDB's published format.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The encoded bytes are readable by decoders in the TiDB ecosystem: keys {@code
 *       t{tableId}_r{handle}} and {@code t{tableId}_i{indexId}...}, memcomparable datums in keys,
 *       and row format version 2 in values.
 *   <li>Encoded keys, compared as unsigned bytes, sort in the same order as their values.
 *   <li>A schema object is valid by construction. A builder rejects an inconsistent schema with an
 *       error that names the column and the rule.
 *   <li>Decoders check every length against the available bytes. Corrupt data causes a {@link
 *       io.arrowraft.table.error.CorruptRowException}.
 * </ol>
 *
 * <p>Threading: schema types and static codecs are immutable and thread-safe. {@link
 * io.arrowraft.table.row.RowWriter}, {@link io.arrowraft.table.encoding.KeyBuilder}, {@link
 * io.arrowraft.table.encoding.RowLayout} and {@link io.arrowraft.table.row.RowReader} reuse buffers
 * and are not thread-safe.
 */
package io.arrowraft.table;
