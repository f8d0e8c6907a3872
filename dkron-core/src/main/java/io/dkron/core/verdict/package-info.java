/**
 * What the stored outcomes say about each unit of work, and how to repair it. It reads the store, and changes nothing.
 *
 * <p>Pipelines follow eight rules. A <em>day</em> is the work for one due instant, or for one request if there is no schedule.
 *
 * <ol>
 *   <li>A pipeline file has a head, which holds its schedule, webhook, parameters and overlap. Among plain jobs, the first one keeps
 *       the days.
 *   <li>A chain run stores its date, instant and parameters when it is accepted. Every step and every repetition reads them.
 *   <li>A day that was due is undone until a chain run for it has succeeded, or a person has marked it. No edit changes that.
 *   <li>A success stores the runs whose results it used, and is stale once a parent has a newer one.
 *   <li>A join waits for its whole period or round. A join of the newest runs must be asked for.
 *   <li>A repair or resume continues by today's definitions, and repeats no success that is not stale.
 *   <li>It stops and asks if a step of the day is gone, if today's conditions would leave out an undone step, or if shared files
 *       may have been overwritten.
 *   <li>One repair is enough, and it does one day at a time.
 * </ol>
 *
 * <p>The packages {@code chain}, {@code outcome} and {@code backfill} have the stored records, which only the engine writes.
 */
package io.dkron.core.verdict;
