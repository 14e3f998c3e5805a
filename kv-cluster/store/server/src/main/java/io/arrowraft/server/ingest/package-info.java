/**
 * Bulk import, implementing TiKV's {@code import_sstpb.ImportSST}. A client streams sorted
 * key-value pairs to every store that has a peer of the target region. Each store stages them: it
 * writes them to files alongside its data, outside the paths that serve other requests. The client
 * then sends an ingest request to the region's leader. A single small Raft entry lists the files,
 * and every replica ingests its local copies.
 *
 * <p>Arrowraft's client streams the pairs only to the leader, and requests that it copy the
 * finished files to the other stores ({@code ReplicaCopies}). A store verifies the checksums of a
 * copy before it records it, and accepts finished files only from members of the cluster. A copy
 * has the same record as a file built from the pairs, so the replicas of a region can get their
 * files in different ways.
 *
 * <ol>
 *   <li>A stream gets its response once its files and their records are durable. A record holds the
 *       metadata that must match on all replicas: the region, both parts of the epoch, the first
 *       and last key, counts and a checksum of the pairs. It is stored in the data engine, so it
 *       can be deleted in the same batch that advances the applied index past the ingest.
 *   <li>A file name consists of the stream's UUID, the region and the column family. A recorded
 *       file is never replaced, because a log entry may refer to it.
 *   <li>The leader proposes an ingest only if a majority of voters confirm that they have
 *       identical, durable files, and no responding replica reports a missing file. A replica that
 *       still lacks a file is therefore in the minority; it is marked corrupt and replaced (see
 *       decision record 0004). No two entries refer to the same file, even if the client retries.
 *   <li>Both parts of the epoch are checked at propose time and at apply time (correctness rule
 *       15). A split, merge or membership change invalidates the files on all replicas.
 *   <li>Ingestion runs in the region's apply queue, so it never overlaps a hash or snapshot of the
 *       region (rule 25). Engine snapshots that are already open do not see the ingested data.
 *   <li>Files that are not ingested are deleted when their TTL expires, or as soon as the region's
 *       local epoch has advanced past theirs. The TTL is renewed when a leader checks for the
 *       files. Files without a record and records without a file are deleted at startup. The total
 *       staged size is limited, and nothing is staged on a nearly full disk.
 *   <li>Versions at or below the safe point are neither staged nor ingested. A GC removal is never
 *       applied if it was computed before an ingest that precedes it in the log (decision record
 *       0008).
 * </ol>
 *
 * <p>Ingestion does not check locks, other versions or the timestamps of earlier reads. The caller
 * must have exclusive use of the range until the import completes.
 *
 * <p>Threading: streams are processed on a dedicated pool, each by one thread at a time. Transport
 * threads only queue the messages.
 */
package io.arrowraft.server.ingest;
