/** A clock that stands still while the event loop is blocked. */

const TICK = 200;
const LONGEST_TURN = 1000;
const MAX_TIMER = 2 ** 31 - 1; // a longer one would fire at once

/** With the wall clock, one function that blocks the loop would time out all others, and their retries would repeat work. */
export class LoopClock {
    readonly #ticker: NodeJS.Timeout;
    #read = performance.now();
    #time = 0;

    constructor(onTick: () => void) {
        this.#ticker = setInterval(() => {
            this.#now();
            onTick();
        }, TICK).unref();
    }

    /** Gives a function that cancels the action. */
    after(delay: number, action: () => void): () => void {
        const due = this.#now() + delay;
        const arm = () => setTimeout(fire, Math.min(Math.max(1, due - this.#now()), MAX_TIMER)).unref();
        const fire = () => (this.#now() >= due ? action() : (timer = arm()));
        let timer: NodeJS.Timeout = arm();
        return () => clearTimeout(timer);
    }

    stop(): void {
        clearInterval(this.#ticker);
    }

    #now(): number {
        const now = performance.now();
        this.#time += now - this.#read > LONGEST_TURN ? TICK : now - this.#read;
        this.#read = now;
        return this.#time;
    }
}
