// The base of all pages: reads data, shows it, reads it again when needed, and stays useful if that fails.

import { ApiError } from './api.js';
import { bdi, el } from './dom.js';
import { live } from './stream.js';
import { eachSecond } from './ticker.js';
import { say } from './words.js';

const RETRY_EACH = 3000;
const SLOW_READ = 15_000;

/**
 * A page's custom element. Its markup contains the heading and a `.page-body` with the skeleton. Subclasses implement
 * read(signal), which returns the data, show(data), which draws it, and optionally events(list).
 */
export class Page extends HTMLElement {
    #reading = null;
    #again = null;
    #lastRead = 0;
    #shown = false;
    /** @type {object[]} events that came during the first read, which may be older than they are */
    #early = [];
    /** @type {HTMLElement} */
    body;

    connectedCallback() {
        this.body = this.querySelector('.page-body');
        live.addEventListener('stale', () => this.reload());
        live.addEventListener('batch', (event) => {
            if (this.#shown) {
                this.events(event.detail);
            } else if (this.#reading) {
                this.#early.push(...event.detail);
            }
        });
        this.prepare();
        this.reload();
    }

    /** Called once, before the first read. */
    prepare() {}

    /** Handles events; only called after the first show. */
    events() {}

    /** Reads and shows the data. Cancels a read that is still running. */
    async reload() {
        clearTimeout(this.#again);
        this.#again = null;
        this.#reading?.abort();
        const reading = new AbortController();
        this.#reading = reading;
        this.#early = [];
        this.#lastRead = Date.now();
        try {
            const data = await this.read(reading.signal);
            if (!reading.signal.aborted) {
                this.#first();
                this.show(data);
                if (this.#early.length > 0) {
                    this.events(this.#early.splice(0));
                }
            }
        } catch (failure) {
            if (!reading.signal.aborted) {
                this.#failed(failure);
            }
        } finally {
            if (this.#reading === reading) {
                this.#reading = null;
            }
        }
    }

    /** Reads again soon, at most once in this many milliseconds. */
    reloadSoon(every = 2000) {
        const due = () => {
            this.#again = null;
            // Steady events would otherwise cancel each read of a slow server, and the page would never change.
            return this.#reading && Date.now() - this.#lastRead < SLOW_READ ? this.reloadSoon(every) : this.reload();
        };
        this.#again ??= setTimeout(due, Math.max(200, this.#lastRead + every - Date.now()));
    }

    /** Reads again whenever the data are this many milliseconds old, for changes that come without an event. */
    reloadEvery(interval) {
        eachSecond((now) => this.#shown && !this.#reading && live.state.kind === 'live' && now - this.#lastRead >= interval && this.reload());
    }

    /** For filters: marks the old content, which stays until the new one is loaded. */
    busy(on) {
        this.body.toggleAttribute('aria-busy', on);
        this.body.setAttribute('aria-busy', String(on));
    }

    #first() {
        this.busy(false);
        this.querySelector('.page-error')?.remove();
        if (!this.#shown) {
            this.body.replaceChildren();
            this.#shown = true;
        }
    }

    #failed(failure) {
        if (!(failure instanceof ApiError)) {
            throw failure;
        }
        this.busy(false);
        if (this.gone?.(failure)) {
            return;
        }
        if (failure.status === 0 && this.#shown) {
            return; // the banner reports the lost connection; the content stays
        }
        this.querySelector('.page-error')?.remove();
        if (!this.#shown) {
            this.body.replaceChildren();
        }
        const retry = el('button', { type: 'button', class: 'button', on: { click: () => this.reload() } }, say('error.retry'));
        this.body.before(el('div', { class: 'page-error', role: 'alert' },
            el('p', { class: 'strong' }, say('error.read')), el('p', {}, bdi(failure.message)), retry));
        if (failure.status === 0 && live.state.kind === 'live') {
            this.reloadSoon(RETRY_EACH); // only this request failed; the server is available
        } else if (failure.status === 0) {
            live.addEventListener('state', () => live.state.kind === 'live' && this.reload(), { once: true });
        }
    }
}
