/** The units of work of a backup or restore, which run in the stores or in the calling process. */
package io.arrowraft.backup.task;
