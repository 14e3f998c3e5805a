/**
 * The storage that holds backups: a directory or an S3-compatible bucket, optionally encrypted.
 * {@link io.arrowraft.backup.storage.BackupStorage} is the port, {@link
 * io.arrowraft.backup.storage.StorageAddress} opens it, and {@link
 * io.arrowraft.backup.storage.StorageEncryption} applies a master key.
 *
 * <ol>
 *   <li>A file appears completely and durably, or not at all. There is no rename.
 *   <li>Either all files of a location are encrypted, or none is.
 *   <li>An encrypted file can be read only under the name with which it was written.
 *   <li>Keys and credentials never appear in messages or in {@code toString()}.
 * </ol>
 *
 * <p>Threading: storages are thread-safe and block the calling thread. A stream or channel is used
 * by one thread at a time.
 */
package io.arrowraft.backup.storage;
