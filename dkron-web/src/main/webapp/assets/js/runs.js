// The newest runs of all jobs.

import { runPage } from './address.js';
import { get } from './api.js';
import { bdi, el, timeNode } from './dom.js';
import { Page } from './page.js';
import { chip } from './status.js';
import { instant } from './time.js';

class Runs extends Page {
    /** @param {AbortSignal} signal */
    read(signal) {
        return get('/v1/executions?_end=50&output_size_limit=0', { signal });
    }

    events() {
        this.reloadSoon();
    }

    /** @param {{id: string, job_name: string, state: string, started_at: string}[]} runs */
    show(runs) {
        this.body.replaceChildren(el('ul', { class: 'panel rows' }, runs.map((run) => el('li', { class: 'panel-head' }, chip(run.state),
            el('a', { href: runPage(run.job_name, run.id), class: 'grow' }, bdi(run.job_name)), timeNode(instant(run.started_at))))));
    }
}

customElements.define('dk-runs', Runs);
