/**
 * Takes and restores whole backups while the cluster runs, and restores exports of jobs. Uploads are received into a
 * file and checked as a whole before anything is stored, so no server's memory has to hold one. Knows no HTTP.
 */
package io.dkron.server.backup;
