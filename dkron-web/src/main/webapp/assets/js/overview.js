// The overview: what needs attention, all runs over time, and what runs now and next.

import { may } from './account.js';
import { get, request } from './api.js';
import { jobPage, listPage, newPage, readList, runPage, STATUSES } from './address.js';
import { cluster } from './cluster.js';
import { countIn } from './counting.js';
import { bdi, el, setChildren, setNodes, setText, timeNode } from './dom.js';
import { doubtAbout } from './doubt.js';
import { DurationChart } from './duration-chart.js';
import { icon } from './icons.js';
import { Attention } from './overview-attention.js';
import { readFailedBackfills } from './overview-backfills.js';
import { RunChart } from './overview-chart.js';
import { WarningPanel } from './overview-warnings.js';
import { Page } from './page.js';
import { panel } from './panels.js';
import { putExecution, unfinished } from './patch.js';
import { prefixed } from './prefix.js';
import { runsPage } from './runs-address.js';
import { delayOf, delays } from './start-delay.js';
import { lookOf, statusIcon, statusWord } from './status.js';
import { live } from './stream.js';
import { plain } from './text.js';
import { eachSecond } from './ticker.js';
import { everyZone, instant, span } from './time.js';
import { number, say, sayCount } from './words.js';

const ROWS = 6;
const PROBLEMS = 20; // of each kind; same as in the page's preload
const ALERTS = 100;
const DELAYS = 40; // loaded first, since each may need a read from the store; later ones come as events
const MOST_DELAYS = 80;
const DELAY_RANGE = 24 * 3_600_000;
const IDLE_REFRESH = 10_000; // a run is queued or begins to hang, and an hour ends, without an event

class Overview extends Page {
    #delays = new Map();
    #delaysRead = false;
    #warnings = new WarningPanel();
    #attention = new Attention();
    #chart = new RunChart();

    async read(signal) {
        const [overview, alerts, running, upcoming, backfills, started] = await Promise.all([
            get(`/v1/overview?broken=${PROBLEMS}&explain`, { signal }),
            get(`/v1/alerts?open&_end=${ALERTS}`, { signal }),
            get(`/v1/executions?state=running&_end=${ROWS * 5}&output_size_limit=0`, { signal }),
            get(`/v1/upcoming?limit=${ROWS}`, { signal }),
            readFailedBackfills(signal),
            this.#delaysRead ? [] : get(`/v1/executions?_end=${DELAYS}&output_size_limit=0`, { signal }),
        ]);
        this.#delaysRead = true;
        started.reverse().forEach((execution) => this.#delay(execution));
        if (alerts.length === ALERTS) { // one missing machine can stall more jobs than are read
            const { response } = await request('/v1/alerts?open&kind=work_stalled&_end=1', { signal });
            overview.stalledTotal = Number(response.headers.get('X-Total-Count'));
        }
        return { overview, alerts, running, upcoming, backfills };
    }

    prepare() {
        this.reloadEvery(IDLE_REFRESH);
        document.addEventListener('dk-cluster', () => this.data && this.#draw());
        live.addEventListener('state', () => this.data && this.#draw());
        document.addEventListener('dk-dismissed', () => this.reload());
    }

    show(data) {
        this.data = data;
        if (!this.tiles) {
            this.#build();
            eachSecond((now) => countIn(this, now));
        } else {
            this.#chart.refreshSoon();
        }
        this.#draw();
    }

    #delay(execution) {
        const delay = delayOf(execution);
        if (delay) {
            this.#delays.set(delay.id, delay);
            if (this.#delays.size > MOST_DELAYS) {
                this.#delays.delete(this.#delays.keys().next().value);
            }
        }
    }

    events(list) {
        const { running } = this.data;
        for (const { type, data } of list) {
            if (type === 'execution') {
                this.#execution(running, data);
                this.#delay(data);
            }
        }
        this.#draw();
        this.reloadSoon(2000);
    }

    #execution(running, execution) {
        if (unfinished(execution.state)) {
            putExecution(running, execution);
            return;
        }
        const at = running.findIndex((known) => known.id === execution.id);
        if (at >= 0) {
            running.splice(at, 1);
        }
    }

    #build() {
        this.line = el('p', { class: 'state-line' });
        this.tiles = el('div', { class: 'tiles' });
        this.querySelector('.page-head').append(this.line);
        this.shares = el('div', { class: 'shares', 'aria-hidden': 'true' });
        this.legend = el('ul', { class: 'legend' });
        this.total = el('a', { class: 'figure', href: '/ui/jobs' });
        const jobs = panel('h-status', say('overview.jobs'), this.total, this.shares, this.legend);
        jobs.classList.add('jobs-panel');
        this.delayChart = new DurationChart([{ label: say('overview.delay'), color: '--edge' }]);
        this.delayCount = el('span', { class: 'count muted' });
        const late = panel('h-delay', say('overview.delay'), this.delayCount, el('div', { class: 'drawings' }, this.delayChart.node));
        const list = (id, words, count) => {
            const rows = el('ul', { class: 'rows' });
            return { rows, count, section: panel(id, say(words), count, rows) };
        };
        this.runningList = list('h-running', 'overview.running', el('a', { class: 'count', href: runsPage({ state: 'running', range: 'all' }) }));
        this.queued = el('a', { class: 'count', href: '/ui/queue' });
        this.upcomingList = list('h-next', 'overview.next', this.queued);
        this.tiles.append(this.runningList.section, this.upcomingList.section, el('div', { class: 'tile-column' }, jobs, late));
        this.empty = el('div', { class: 'panel empty' }, el('h2', {}, say('jobs.empty')), el('p', { class: 'muted' }, say('jobs.empty.what')),
            el('a', { class: 'button primary', href: newPage(), hidden: !may('edit') }, icon('add'), el('span', {}, say('jobs.new'))),
            el('div', { class: 'curl' }, el('code', { tabindex: '0' }, firstJob())));
        this.body.append(this.#warnings.node, this.empty, this.#attention.node, this.#chart.node, this.tiles);
    }

    #draw() {
        const { jobs, situations = jobs, queued = 0, cluster: state = {} } = this.data.overview;
        const doubt = doubtAbout({ leader: this.#leader(), store: state.store_status, connection: live.state.kind });
        this.#cluster();
        this.#warnings.show(this.data.overview.warnings);
        this.#attention.show(this.data.overview, this.data.alerts, this.data.backfills, doubt);
        this.#chart.node.hidden = jobs.total === 0;
        this.#attention.node.hidden = jobs.total === 0 && doubt === '';
        this.empty.hidden = !this.#attention.node.hidden;
        this.#jobs({ ...situations, total: jobs.total });
        setText(this.queued, sayCount('overview.queued', queued));
        this.queued.hidden = queued === 0;
        this.#showDelays();
        this.#rows(this.runningList, this.data.running.slice(0, ROWS), (e) => e.id, runningRow, 'overview.running.none');
        const firings = [...this.data.upcoming].sort((a, b) => instant(a.at) - instant(b.at)).slice(0, ROWS);
        this.#rows(this.upcomingList, firings, (f) => `${f.job} ${f.at}`, firingRow, 'overview.next.none');
        const now = this.data.running.length < ROWS * 5 ? 0 : this.data.overview.running ?? 0; // that count includes retries that wait
        setText(this.runningList.count, sayCount('overview.runs', Math.max(now, this.data.running.length)));
        this.runningList.count.hidden = this.data.running.length === 0;
        countIn(this, Date.now());
    }

    #showDelays() {
        const from = Date.now() - DELAY_RANGE;
        const points = [...this.#delays.values()].filter((point) => point.at >= from).sort((a, b) => a.at - b.at);
        const { median, most, count } = delays(points);
        setText(this.delayCount, count ? say('delay.figures', span(median), span(most)) : '');
        this.delayChart.show(points.map(({ at, ms, job }) => ({ at, ms, name: plain(job), href: jobPage(job) })),
            count ? sayCount('delay.label', count, span(median), span(most)) : say('delay.none'));
    }

    #leader() {
        return cluster.leader ?? this.data.overview.cluster?.leader ?? '';
    }

    #cluster() {
        const { cluster: state = {}, members = {} } = this.data.overview;
        const store = state.store_status ?? 'ok';
        const leader = this.#leader();
        const well = leader !== '' && store === 'ok' && !members.failed;
        const spare = state.spare_servers;
        const parts = [
            leader ? null : say('live.leaderless'),
            store === 'ok' ? null : `${say('overview.store')} ${say('overview.store.away')}`,
            members.total ? el('a', { href: '/ui/cluster' }, sayCount('overview.members', members.alive ?? members.total, number(members.total))) : null,
            spare === 0 && members.servers === 1 ? say('overview.spare.none') : null,
            ...['failed', 'leaving', 'left'].filter((status) => members[status] > 0).map((status) => `${number(members[status])} ${statusWord(status)}`),
        ].filter(Boolean);
        setChildren(this.line, JSON.stringify([leader, state, members, live.state.kind === 'lost']), () => [
            live.state.kind === 'lost' ? [] : wellChip(well, spare === 0 && members.servers > 1),
            parts.map((part) => el('span', { class: 'state-part' }, part)),
        ].flat());
    }

    #jobs(jobs) {
        setText(this.total, sayCount('overview.total', jobs.total));
        const shown = STATUSES.filter((status) => jobs[status] > 0 && status !== 'excluded'); // that is never a job's own state
        setChildren(this.shares, shown.map((s) => s + jobs[s]).join(), () => shown.map((status) => {
            const share = el('span', { class: `share is-${lookOf(status)}` });
            share.style.flexGrow = jobs[status];
            return share;
        }));
        const address = (filter) => listPage({ ...readList(''), ...filter });
        const entry = (status, count, filter) => el('li', {}, el('a', { href: address(filter), class: `is-${lookOf(status)}` },
            statusIcon(status), el('span', { class: 'figure' }, number(count)), el('span', { class: 'muted' }, statusWord(status))));
        const legend = STATUSES.filter((status) => jobs[status] > 0 || ['success', 'failed', 'running'].includes(status));
        setChildren(this.legend, JSON.stringify(jobs), () => [
            ...legend.map((status) => entry(status, jobs[status] ?? 0, { status })),
            ...(jobs.disabled > 0 ? [entry('disabled', jobs.disabled, { disabled: 'true' })] : []),
        ]);
    }

    #rows(list, items, keyOf, build, none) {
        list.nodes ??= new Map();
        if (items.length === 0) {
            list.nodes.clear();
            setChildren(list.rows, none, () => el('li', { class: 'none muted' }, say(none)));
            return;
        }
        delete list.rows.dataset.key;
        const nodes = items.map((item) => {
            const key = keyOf(item);
            const node = list.nodes.get(key) ?? build(item);
            list.nodes.set(key, node);
            return node;
        });
        const keep = new Set(nodes);
        list.nodes.forEach((node, key) => keep.has(node) || list.nodes.delete(key));
        setNodes(list.rows, nodes);
    }
}

/** The chip for the health, which also warns if the next failure of a server would stop all jobs. */
function wellChip(well, brittle) {
    const look = !well ? 'failed' : brittle ? 'waiting' : 'success';
    return el('span', { class: `chip is-${look}` }, statusIcon(look), say(!well ? 'overview.cluster.unwell' : brittle ? 'overview.cluster.brittle' : 'overview.cluster.well'));
}

function firstJob() {
    const job = '{"name":"hello","schedule":"@every 10s","executor":"shell","executor_config":{"command":"date"}}';
    return `curl ${location.origin}${prefixed('/v1/jobs')} -d '${job}'`;
}

function row(look, address, name, right, below) {
    return el('li', { class: `row is-${look}` },
        statusIcon({ partial: 'partially_failed', clock: 'waiting' }[look] ?? look),
        el('a', { href: address, class: 'row-name' }, bdi(name)), right, below ? el('span', { class: 'row-below muted' }, below) : null);
}

function runningRow(execution) {
    const since = instant(execution.started_at);
    return row('running', runPage(execution.job_name, execution.id), execution.job_name,
        el('span', { class: 'row-right', 'data-since': since, title: everyZone(since) }), [say('on'), ' ', bdi(execution.node_name)]);
}

function firingRow(firing) {
    const at = instant(firing.at);
    return row('waiting', jobPage(firing.job), firing.job,
        el('span', { class: 'row-right', 'data-until': at, title: everyZone(at, firing.timezone) }), [timeNode(at, firing.timezone)]);
}

customElements.define('dk-overview', Overview);
