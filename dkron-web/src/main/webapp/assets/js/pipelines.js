// The page Pipelines: their list, or one of them if the address names a job or a chain run.

import { PipelineListPage } from './pipeline-list.js';
import { PipelinePage } from './pipeline-page.js';

const given = new URLSearchParams(location.search);
customElements.define('dk-pipelines', given.get('job') || given.get('run') ? PipelinePage : PipelineListPage);
