/**
 * Key and value types shared by the raw and the transactional API, and the validation that both
 * perform before sending a request.
 *
 * <p>Threading: all types are immutable.
 */
package io.arrowraft.kv.keyvalue;
