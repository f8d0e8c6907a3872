/**
 * When a job is due. There is no clock here: the caller passes the time.
 *
 * <p>{@link io.dkron.core.schedule.ScheduleParser} creates a {@link io.dkron.core.schedule.Schedule} from text;
 * {@link io.dkron.core.schedule.BoundSchedule} binds it to a job's zone and anchor, for the leader. All classes are
 * immutable and safe from any thread.
 *
 * <p>The classes that applications need are in the module {@code dkron-schedule}.
 */
package io.dkron.core.schedule;
