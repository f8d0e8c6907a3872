/** The errors that the library throws, and those that a function throws to decide about its retry. */

import { type Duration, millis } from './values.js';

export class DkronError extends Error {
    override name = this.constructor.name;
}

/** A server has refused a request. `kind` is the problem's type, such as `job-not-found`. */
export class ApiError extends DkronError {
    constructor(
        message: string,
        readonly status: number,
        readonly kind: string,
    ) {
        super(message);
    }
}

/** No server has confirmed a request in time. A change may still have been stored. */
export class UnavailableError extends DkronError {}

/** The task was never added, or has ended so long ago that it is forgotten. */
export class TaskNotFoundError extends DkronError {}

export class TaskFailedError extends DkronError {}

export class TaskCancelledError extends DkronError {}

/** The task has not ended in time. It goes on. */
export class WaitTimeoutError extends DkronError {}

/** Fails the attempt, and no retry follows. */
export class NoRetryError extends Error {
    override name = 'NoRetryError';
}

/** Fails the attempt, and chooses the time of its retry, or the delay until it. That uses one of the `retries`. */
export class RetryAtError extends Error {
    override name = 'RetryAtError';
    readonly at: string;

    constructor(message: string, when: Date | Duration, options?: ErrorOptions) {
        super(message, options);
        this.at = (when instanceof Date ? when : new Date(Date.now() + millis(when))).toISOString();
    }
}
