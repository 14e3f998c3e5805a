/**
 * The contract of a page, and the HTTP handler that serves pages as HTML or JSON.
 *
 * <ol>
 *   <li>A page is a URL and a view record. The template receives only that record, and {@code
 *       ?format=json} returns the same record, so both forms contain the same facts.
 *   <li>Data that the viewer may not see is never put into the record. Templates hide nothing.
 *   <li>Templates escape all values. The Content-Security-Policy forbids inline scripts, {@code
 *       style} attributes and other origins.
 * </ol>
 */
package io.arrowraft.dashboard.page;
