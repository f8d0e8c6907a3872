// The list of jobs. The server filters, sorts and pages; the address contains the state.

import { may } from './account.js';
import { isFolded, listApi, listPage, newPage, pageNumbers, PAGE_SIZE, readList, STATUSES } from './address.js';
import { ApiError, get, request } from './api.js';
import { el, setChildren, setNodes, setText } from './dom.js';
import { icon } from './icons.js';
import { Bulk } from './jobs-bulk.js';
import { MetadataFilter } from './jobs-metadata.js';
import { PipelineRow } from './jobs-pipeline-row.js';
import { JobRow } from './jobs-row.js';
import { bind } from './keys.js';
import { announce, note } from './news.js';
import { Page } from './page.js';
import { keepPlace, placeBefore } from './place.js';
import { prefixed } from './prefix.js';
import { statusWord } from './status.js';
import { plain } from './text.js';
import { eachSecond } from './ticker.js';
import { number, say, sayCount } from './words.js';

const MOST_OWNERS = 200; // in the filter; for others, click the owner in the list
const REFRESH = 5000; // no event tells of a run that is queued or not reached
const COLUMNS = [[null, 'choose'], ['name', 'name'], ['status', 'status'], ['schedule', 'schedule'], [null, 'recent'], ['next', 'next'], ['owner', 'owner'], [null, 'actions']];

class Jobs extends Page {
    #rows = new Map();
    #total = 0;
    #shownState = null; // of the rows on screen, which lag behind the address
    #typing = null;
    owners = [];

    prepare() {
        this.state = readList(location.search);
        this.#buildBar();
        window.addEventListener('popstate', () => {
            this.state = readList(location.search);
            this.#fields();
            this.#readAgain();
        });
        this.#keys();
        this.reloadEvery(REFRESH);
        keepPlace(() => [...this.#rows.values()].find((row) => row.node.contains(document.activeElement))?.name ?? null);
    }

    async read(signal) {
        const { state } = this;
        const { data, response } = await request(listApi(state), { signal });
        const counted = Number(response.headers.get('X-Total-Count') ?? Number.NaN);
        return { state, jobs: data, total: Number.isNaN(counted) ? data.length : counted };
    }

    show({ state, jobs, total }) {
        if (jobs.length === 0 && total > 0) {
            this.go({ page: Math.ceil(total / PAGE_SIZE) }); // the page in the address no longer exists
            return;
        }
        if (this.#shownState && !sameFilters(this.#shownState, state)) {
            this.bulk.jobs.clear();
        }
        this.#shownState = state;
        this.#total = total;
        if (!this.table) {
            this.#buildTable();
            eachSecond((now) => this.#rows.forEach((row) => row.count(now)));
        }
        const kept = new Map();
        for (const job of jobs) {
            const Row = job.pipeline ? PipelineRow : JobRow;
            const known = this.#rows.get(job.name);
            const row = known instanceof Row ? known : new Row(job.name, this);
            row.update(job);
            kept.set(job.name, row);
        }
        this.#rows = kept;
        this.metadata.suggest(jobs);
        setNodes(this.tbody, [...kept.values()].map((row) => row.node));
        this.#rows.forEach((row) => row.count(Date.now()));
        this.#around(jobs.length);
        this.#drawChosen();
        if (!this.drawn) {
            this.drawn = true;
            this.#returned();
            this.#readOwners();
        }
    }

    /** Restores the scroll position and the focus when the user returns to the list. */
    #returned() {
        const place = placeBefore();
        if (place !== null) {
            this.#rows.get(place.mark)?.link.focus({ preventScroll: true });
            window.scrollTo(0, place.top);
        }
    }

    async #readOwners() {
        try {
            this.owners = ((await get(`/v1/overview?owners=${MOST_OWNERS}`)).owners ?? []).map(({ name }) => name);
            this.#drawOwners(); // only this, since the user may be typing already
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
        } // optional: each row has a link to the jobs of its owner
    }

    /** Selects or deselects jobs for actions on several at once. */
    choose(jobs, on) {
        this.bulk.choose(jobs, on);
        this.#drawChosen();
    }

    /** Without folded pipelines, which cannot be selected. */
    #jobRows() {
        return [...this.#rows.values()].filter((row) => row instanceof JobRow);
    }

    #drawChosen() {
        const rows = this.#jobRows();
        this.bulk.choose(rows.map((row) => row.job).filter((job) => this.bulk.jobs.get(job.name)?.uid !== job.uid), false); // another job has its name
        rows.forEach((row) => { row.chosen.checked = this.bulk.jobs.has(row.name); });
        const chosen = rows.filter((row) => row.chosen.checked).map((row) => row.job);
        this.bulk.choose(chosen, true); // as they are now
        const here = chosen.length;
        this.all.checked = here > 0 && here === rows.length;
        this.all.indeterminate = here > 0 && here < rows.length;
        this.bulk.draw(isFolded(this.state) ? 0 : this.#total); // "select all" would take jobs that no row shows
    }

    events(list) {
        for (const { type, data } of list) {
            const row = this.#rows.get(type === 'execution' ? data.job_name : data?.name);
            if (type === 'job-deleted') {
                row?.gone?.();
                this.bulk.jobs.delete(data?.name);
                this.reloadSoon(3000);
            } else if (row || type === 'maintenance' || (type === 'job' && Number(data.revision) === 1 && !data.status)) { // the last is a new job
                this.reloadSoon(1500); // only the server knows the situation
            }
        }
    }

    /** Changes the state of the list and its address. */
    go(change, keep = false) {
        this.state = { ...this.state, page: 1, ...change };
        history[keep ? 'replaceState' : 'pushState'](null, '', prefixed(listPage(this.state)));
        this.#fields();
        this.#readAgain();
    }

    #readAgain() {
        this.busy(true);
        this.reload();
    }

    #buildBar() {
        this.search = el('input', { type: 'search', class: 'main-search', placeholder: say('jobs.search'), 'aria-label': say('jobs.search'), on: {
            input: () => {
                clearTimeout(this.#typing);
                this.#typing = setTimeout(() => this.go({ q: this.search.value }, true), 200);
            },
            keydown: (event) => event.key === 'Escape' && (this.search.value = '', this.go({ q: '' }, true), this.search.blur()),
        } });
        const options = (values) => values.map(([value, words]) => el('option', { value }, words));
        this.status = el('select', { 'aria-label': say('jobs.filter.status'), on: { change: () => this.go({ status: this.status.value }) } },
            options([['', say('jobs.filter.anyStatus')], ...STATUSES.map((status) => [status, statusWord(status)])]));
        this.enabled = el('select', { 'aria-label': say('jobs.filter.enabled'), on: { change: () => this.go({ disabled: this.enabled.value }) } },
            options([['', say('jobs.filter.any')], ['false', say('jobs.filter.on')], ['true', say('jobs.filter.off')]]));
        this.owner = el('select', { 'aria-label': say('jobs.filter.owner'), on: { change: () => this.go({ owner: this.owner.value }) } });
        this.metadata = new MetadataFilter((metadata) => this.go({ metadata }));
        this.clear = el('button', { type: 'button', class: 'button', on: {
            click: () => this.go({ q: '', status: '', disabled: '', owner: '', metadata: {}, pipeline: '' }),
        } }, icon('close'), say('jobs.filter.clear'));
        this.fold = el('input', { type: 'checkbox', on: { change: () => this.go({ fold: this.fold.checked }) } });
        this.pipeline = el('button', { type: 'button', class: 'button opened-pipeline', on: { click: () => {
            this.fold.focus(); // the button disappears
            this.go({ pipeline: '' });
        } } });
        this.count = el('p', { class: 'muted list-count' });
        const bar = el('div', { class: 'bar' }, el('div', { class: 'search-box' }, icon('search'), this.search), this.status, this.enabled, this.owner, this.metadata.node,
            el('label', { class: 'choice' }, this.fold, el('span', {}, say('jobs.fold'))), this.pipeline, this.clear, this.count);
        const create = el('a', { class: 'button primary new-job', href: newPage() }, icon('add'), el('span', {}, say('jobs.new')));
        if (may('edit')) {
            this.querySelector('.page-head').append(create);
            bind('n', 'keys.new', () => create.click());
        }
        this.bulk = new Bulk({ changed: () => this.#drawChosen(), done: () => this.reload(), all: () => this.#chooseAll(), isShown: (name) => this.#rows.get(name) instanceof JobRow });
        this.body.before(bar, this.bulk.node);
        this.#fields();
    }

    #fields() {
        if (document.activeElement !== this.search || this.state.q === '') {
            this.search.value = this.state.q;
        }
        this.status.value = this.state.status;
        this.enabled.value = this.state.disabled;
        this.#drawOwners();
        this.metadata.show(this.state.metadata);
        this.fold.checked = this.state.fold;
        const opened = say('jobs.pipeline.of', plain(this.state.pipeline));
        setChildren(this.pipeline, opened, () => [el('span', {}, opened), icon('close')]);
        this.pipeline.setAttribute('aria-label', say('jobs.filter.remove', opened));
        this.pipeline.hidden = !this.state.pipeline;
        this.clear.hidden = !this.#filtered();
    }

    #drawOwners() {
        const owners = [...new Set([...this.owners, this.state.owner].filter(Boolean))].sort((a, b) => a.localeCompare(b));
        setChildren(this.owner, JSON.stringify(owners), () => [el('option', { value: '' }, say('jobs.filter.anyOwner')),
            ...owners.map((owner) => el('option', { value: owner }, plain(owner)))]);
        this.owner.value = this.state.owner;
        this.owner.hidden = owners.length === 0;
    }

    /** Selects all jobs that match the filters, on all pages. */
    async #chooseAll() {
        const state = { ...this.#shownState, page: 1 };
        const jobs = await get(listApi(state, this.#total));
        if (sameFilters(state, this.#shownState)) {
            this.choose(jobs, true);
        }
    }

    #filtered() {
        return Boolean(this.state.q || this.state.status || this.state.disabled || this.state.owner || this.state.pipeline || Object.keys(this.state.metadata).length);
    }

    #buildTable() {
        this.tbody = el('tbody', { role: 'rowgroup' });
        this.all = el('input', { type: 'checkbox', 'aria-label': say('bulk.choosePage'), on: { change: () => this.choose(this.#jobRows().map((row) => row.job), this.all.checked) } });
        this.heads = COLUMNS.map(([sort, name]) => {
            if (name === 'choose') {
                return el('th', { scope: 'col', role: 'columnheader', class: 'c-choose' }, el('label', {}, this.all));
            }
            const words = say(`jobs.column.${name}`);
            const inner = sort
                ? el('button', { type: 'button', class: 'sort', on: { click: () => this.go({ sort, down: this.state.sort === sort && !this.state.down }) } },
                    el('span', {}, words), el('span', { class: 'sort-mark' }))
                : el('span', { class: name === 'actions' ? 'hidden' : '' }, words);
            return el('th', { scope: 'col', role: 'columnheader', class: `c-${name}`, 'data-sort': sort }, inner);
        });
        this.table = el('table', { class: 'jobs', role: 'table', 'aria-label': say('jobs.title') },
            el('thead', { role: 'rowgroup' }, el('tr', { role: 'row' }, this.heads)), this.tbody);
        this.empty = el('div', { class: 'empty' });
        this.pages = el('nav', { class: 'pages', 'aria-label': say('jobs.pages') });
        this.body.append(this.table, this.empty, this.pages);
    }

    #around(shown) {
        const from = (this.state.page - 1) * PAGE_SIZE;
        const unit = isFolded(this.state) ? 'jobs.rows' : 'jobs';
        const words = this.#total > PAGE_SIZE
            ? say(`${unit}.range`, number(from + 1), number(from + shown), number(this.#total))
            : sayCount(`${unit}.count`, this.#total);
        if (this.count.textContent !== words) {
            setText(this.count, words);
            announce(words);
        }
        this.table.hidden = shown === 0;
        this.empty.hidden = shown > 0;
        setChildren(this.empty, shown > 0 ? '' : String(this.#filtered()), () => (shown > 0 ? [] : emptyList(this.#filtered())));
        for (const head of this.heads) {
            const { sort } = head.dataset;
            const here = sort === this.state.sort;
            if (sort) {
                head.setAttribute('aria-sort', here ? (this.state.down ? 'descending' : 'ascending') : 'none');
                setChildren(head.querySelector('.sort-mark'), here ? String(this.state.down) : '', () => (here ? icon(this.state.down ? 'down' : 'up') : []));
            }
        }
        this.#pageLinks();
    }

    #pageLinks() {
        const last = Math.max(1, Math.ceil(this.#total / PAGE_SIZE));
        const current = this.state.page;
        const link = (page, inner, label) => el('a', {
            href: listPage({ ...this.state, page }), 'aria-label': label, 'aria-current': page === current && !label.startsWith('\u2039') ? 'page' : null,
            on: { click: (event) => {
                if (!event.ctrlKey && !event.metaKey && !event.shiftKey) {
                    event.preventDefault();
                    this.go({ page });
                    window.scrollTo(0, 0);
                }
            } },
        }, inner);
        setChildren(this.pages, `${listPage(this.state)} ${last}`, () => (last === 1 ? [] : [
            current > 1 ? link(current - 1, icon('back'), say('jobs.page.before')) : [],
            ...pageNumbers(current, last).map((page) => (page === null ? el('span', { class: 'muted' }, '\u2026') : link(page, number(page), say('jobs.page', number(page))))),
            current < last ? link(current + 1, icon('forward'), say('jobs.page.after')) : [],
        ]));
    }

    #keys() {
        const rows = () => [...this.#rows.values()];
        const here = () => rows().find((row) => row.node.contains(document.activeElement));
        const move = (step) => () => {
            const all = rows();
            const at = all.indexOf(here());
            all[Math.max(0, Math.min(all.length - 1, at < 0 ? 0 : at + step))]?.link.focus();
        };
        bind('j', 'keys.down', move(1));
        bind('k', 'keys.up', move(-1));
        bind('Enter', 'keys.open', () => false); // the link in the row handles it
        bind('r', 'keys.run', () => here()?.runButton?.click());
        bind('t', 'keys.toggle', (event) => event.repeat || here()?.toggleButton?.click());
        bind('x', 'keys.choose', () => here()?.chosen?.click());
    }
}

/** Whether two states of the list differ at most in their page and order. */
function sameFilters(a, b) {
    const filters = (state) => listPage({ ...state, page: 1, sort: 'name', down: false });
    return filters(a) === filters(b);
}

function emptyList(filtered) {
    if (filtered) {
        return [el('h2', {}, say('jobs.noMatch')), el('p', { class: 'muted' }, say('jobs.noMatch.what'))];
    }
    if (!may('edit')) {
        return [el('h2', {}, say('jobs.empty'))];
    }
    const job = '{"name":"hello","schedule":"@every 10s","executor":"shell","executor_config":{"command":"date"}}';
    const line = `curl ${location.origin}${prefixed('/v1/jobs')} -d '${job}'`;
    const copy = el('button', { type: 'button', class: 'button small', on: {
        click: async () => {
            await navigator.clipboard.writeText(line);
            note('done', say('copied'));
        },
    } }, icon('copy'), say('action.copy'));
    return [el('h2', {}, say('jobs.empty')), el('p', { class: 'muted' }, say('jobs.empty.form')),
        el('a', { class: 'button primary', href: newPage() }, icon('add'), el('span', {}, say('jobs.new'))), el('p', { class: 'muted' }, say('jobs.empty.what')),
        el('div', { class: 'curl' }, el('code', { tabindex: '0' }, line), navigator.clipboard ? copy : null)];
}

customElements.define('dk-jobs', Jobs);
