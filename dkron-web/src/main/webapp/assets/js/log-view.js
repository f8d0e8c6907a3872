// The view of an output. It follows a running execution; lines can be searched, linked, copied and downloaded.

import { ApiError, request } from './api.js';
import { el, setText } from './dom.js';
import { icon } from './icons.js';
import { parseJson } from './json.js';
import { LogHits } from './log-hits.js';
import { LogLines } from './log-lines.js';
import { LogModel } from './log-model.js';
import { announce, note } from './news.js';
import { backOff, readEvents } from './sse.js';
import { number, say, sayCount } from './words.js';

const READ_AGAIN = 1 << 20; // bytes; see #settle

/** Whether the output of an execution in this state begins with a line that contains the reason. */
function hasReason(state) {
    return state === 'failed' || state === 'cancelled' || state === 'lost';
}

/** The line number in an address, from 1; 0 if there is none. */
export function lineOf(hash) {
    return Number(/^#L(\d{1,7})$/.exec(hash)?.[1] ?? 0);
}

/** Shows an output with the functions follow, find, wrap, copy and download. */
export class LogView {
    #model;
    #lines;
    #url;
    #hits;
    #stop = null;
    #lastId;
    #state;
    #ended = false;
    #uncaptured = false; // the worker said that it does not capture logs
    #drawing = false;
    #wanted; // the line to scroll to once it is loaded, from 0; -1 for none
    #onEnd;

    /**
     * @param url the output's address
     * @param file name for the download
     * @param state of the execution
     * @param search the API's address to search the whole output; null for none
     * @param onEnd called with the execution once it has ended
     * @param line line to show first, from 1; then following is off
     */
    constructor({ url, file, state, search = null, onEnd = () => {}, line = 0 }) {
        this.#url = url;
        this.#onEnd = onEnd;
        this.#state = state;
        this.#wanted = line - 1;
        this.#model = new LogModel({ reasonFirst: hasReason(state) });
        this.follow = line === 0;
        this.#build(file, search);
        this.#visibility = () => (document.visibilityState === 'hidden' ? this.#pause() : this.#resume());
        document.addEventListener('visibilitychange', this.#visibility);
        this.#resume();
    }
    #visibility;

    /** Ends the stream; the view must not be used afterwards. */
    close() {
        this.#ended = true;
        this.#hits?.close();
        this.#pause();
        this.#lines.close();
        document.removeEventListener('visibilitychange', this.#visibility);
    }

    /** Turns following of the newest line on or off. */
    setFollow(on) {
        this.follow = on;
        this.followButton.setAttribute('aria-pressed', String(on));
        if (on) {
            this.#lines.toEnd();
        }
    }

    /** Scrolls to a line, from 1, as soon as it is loaded. */
    goTo(line) {
        this.setFollow(false);
        this.#wanted = line - 1;
        this.#draw();
    }

    #build(file, search) {
        const find = el('input', { type: 'search', class: 'find', placeholder: say('log.find'), 'aria-label': say('log.find'), on: {
            keydown: (event) => event.key === 'Enter' && (event.preventDefault(), this.#find(find.value, event.shiftKey ? -1 : 1)),
            input: () => {
                this.#find(find.value, 0);
                this.#hits?.ask(find.value);
            },
        } });
        this.findField = find;
        this.followButton = this.#toggle('down', say('log.follow'), this.follow, () => this.setFollow(!this.follow));
        const wrap = this.#toggle(null, say('log.wrap'), false, () => {
            const on = wrap.getAttribute('aria-pressed') === 'false';
            wrap.setAttribute('aria-pressed', String(on));
            this.#lines.wrap(on);
        });
        const copy = el('button', { type: 'button', class: 'button small', on: {
            click: () => this.#copy(),
        } }, icon('copy'), el('span', {}, say('action.copy')));
        const download = el('a', { class: 'button small', href: this.#url, download: file }, icon('download'), el('span', {}, say('log.download')));
        this.info = el('span', { class: 'muted log-info' });
        this.#hits = search === null ? null : new LogHits(search, { before: () => (this.#model.reason === null ? 0 : 1), picked: (line) => this.goTo(line) });
        this.#lines = new LogLines(this.#model, {
            picked: (index) => {
                history.replaceState(null, '', `#L${index + 1}`);
                this.setFollow(false);
                this.#lines.point(index, false);
            },
            scrolledUp: () => this.follow && this.setFollow(false),
        });
        this.node = el('div', { class: 'log-view' },
            el('div', { class: 'log-bar' }, find, this.followButton, wrap, copy, download, this.info), this.#hits?.node ?? '', this.#lines.node);
        this.#say();
    }

    #copy() {
        if (this.#model.count === 0 && this.#model.reason === null) {
            note('done', say('log.none'));
        } else if (this.#lines.copy()) {
            note('done', say('copied'));
        } else {
            note('failed', say('log.notCopied'));
        }
    }

    #toggle(iconName, words, on, click) {
        return el('button', { type: 'button', class: 'button small', 'aria-pressed': String(on), on: { click } },
            iconName ? icon(iconName) : null, el('span', {}, words));
    }

    #pause() {
        this.#stop?.abort();
        this.#stop = null;
    }

    async #resume() {
        for (let tries = 1; !this.#ended && this.#stop === null; tries++) {
            const stop = new AbortController();
            this.#stop = stop;
            try {
                await readEvents(this.#url, { lastId: this.#lastId, signal: stop.signal }, {
                    open: () => { tries = 1; },
                    event: (event) => this.#take(event),
                });
            } catch (cut) {
                if (stop.signal.aborted && this.#stop !== stop) {
                    return; // paused or closed by us
                }
                if (cut.status === 404) {
                    this.#ended = true;
                    this.#say(say('log.gone'));
                }
            }
            if (this.#stop !== stop) {
                return;
            }
            await new Promise((go) => setTimeout(go, this.#ended ? 0 : backOff(tries, Math.random())));
            if (this.#stop === stop) {
                this.#stop = null;
            }
        }
    }

    #take(event) {
        if (event.id) {
            this.#lastId = event.id;
        }
        if (event.type === 'output') {
            const { offset, text, base64 } = parseJson(event.data);
            const before = this.#model.count;
            if (this.#model.append(Number(offset), text ?? decoded(base64))) {
                this.#draw();
                this.#tell(this.#model.count - before);
            }
        } else if (event.type === 'end') {
            this.#ended = true;
            this.#model.finish();
            this.#draw();
            const execution = event.data ? parseJson(event.data) : null;
            this.#uncaptured = execution?.details?.logs_captured === 'false';
            if (hasReason(execution?.state) && !hasReason(this.#state)) {
                this.#settle();
            }
            this.#onEnd(execution);
        }
    }

    /**
     * Reads the output again after a failure: the stream did not contain the reason, and its end may have been sent
     * twice. If the server has less of the output than we do, only the reason is added.
     */
    async #settle() {
        try {
            const { text, response } = await request(this.#url, { headers: { Accept: 'text/plain', Range: `bytes=0-${READ_AGAIN - 1}` }, raw: true });
            const missing = Number(response.headers.get('Dkron-Output-Offset') ?? 0);
            const size = Number(/\/(\d+)$/.exec(response.headers.get('Content-Range'))?.[1] ?? 0);
            if (missing <= this.#model.missing && size <= READ_AGAIN) {
                this.#model = new LogModel({ reasonFirst: true });
                this.#model.append(missing, text);
                this.#lines.show(this.#model);
            } else {
                this.#model.reason = text.split('\n', 1)[0];
            }
            this.#draw();
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
        } // otherwise the output stays as it is
    }

    #tell(lines) {
        if (lines > 0 && this.#lastId !== undefined && this.follow && document.activeElement === this.#lines.node) {
            announce(sayCount('log.new', lines));
        }
    }

    #draw() {
        if (!this.#drawing) {
            this.#drawing = true;
            requestAnimationFrame(() => {
                this.#drawing = false;
                this.#grow();
            });
        }
    }

    #grow() {
        this.#lines.changed();
        this.#say();
        if (this.#wanted >= 0 && this.#wanted < this.#model.count) {
            this.#lines.point(this.#wanted, true);
            this.#wanted = -1;
        } else if (this.follow) {
            this.#lines.toEnd();
        }
    }

    #say(words) {
        const parts = [words ?? sayCount('log.lines', this.#model.count)];
        if (this.#model.missing > 0) {
            parts.push(say('log.missing', number(Math.ceil(this.#model.missing / 1024))));
        }
        setText(this.info, parts.join(' \u00b7 '));
        this.#lines.node.classList.toggle('blank', this.#model.count === 0);
        this.#lines.node.dataset.empty = this.#ended ? say(this.#uncaptured ? 'log.uncaptured' : 'log.none') : say('log.waiting');
    }

    #find(words, step) {
        const from = this.#lines.target < 0 ? 0 : this.#lines.target + step;
        const hit = this.#model.find(words, from, step || 1);
        this.findField.setAttribute('aria-invalid', String(words !== '' && hit < 0));
        if (hit >= 0) {
            this.setFollow(false);
            this.#lines.point(hit, true);
        }
    }
}

function decoded(base64) {
    return Uint8Array.from(atob(base64 ?? ''), (char) => char.charCodeAt(0));
}
