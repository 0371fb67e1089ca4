// SPDX-License-Identifier: Apache-2.0
// Calls to the server. docs/reference/api.md describes the objects.

/**
 * @typedef {{code: string, cause: string, remedy: string, command?: ?string, node?: ?string}} Finding
 * @typedef {{text: string, command?: ?string}} Remedy
 * @typedef {{code: string, summary: string, evidence: string[], remedies: Remedy[], node?: ?string}} Diagnosis
 * @typedef {{target: string, node: string, address: string, outcome: string, predicted: boolean, micros?: ?number, path?: ?string, mtu?: ?number}} Attempt
 * @typedef {{id: string, name: string, version: ?string, blocks: string[]}} Identity
 * @typedef {Identity & {endpoints: string[]}} LocalNode
 * @typedef {{kind: 'none' | 'direct' | 'relayed' | 'websocket' | 'vxlan' | 'unknown'}} PathInfo
 * @typedef {Identity & {state: string, pathInfo?: PathInfo, endpoint: ?string, problems: string[]}} Member
 * @typedef {{name: string, node: string, nodeId: string, network: string, address: string, state: string, readiness?: ?string, passesHealthCheck?: boolean}} Container
 * @typedef {{node: ?LocalNode, diagnoses: Diagnosis[], problems: string[]}} Status
 * @typedef {{name: string, address: string, network: string, lastHandshakeSeconds: ?number, expires: ?string}} Device
 * @typedef {{id: string, path: string, pathInfo: PathInfo, down: boolean, micros: ?number}} Cell
 * @typedef {{id: string, cells: Cell[], findings: Finding[]}} Row
 * @typedef {{node: string, state: 'good' | 'bad' | 'unknown', text: string}} CheckLine
 * @typedef {{good: boolean, headline: string, steps: CheckLine[], findings?: Finding[], attempts?: Attempt[], diagnoses?: Diagnosis[]}} Explanation
 * @typedef {{name: string, kind: 'container' | 'device' | 'exposed' | 'node' | 'unknown', address: string, nodes: string[]}} End
 * @typedef {{client: End, server: End, network: string, protocol: string, port: number, refused: boolean, connections: number, bytes?: ?number}} ConnectionSummary
 * @typedef {{name: string, id: string, reason: 'silent' | 'outdated' | 'incomplete' | 'unknown'}} MissingNode
 * @typedef {{connections: ConnectionSummary[], missing: MissingNode[]}} ConnectionReport
 * @typedef {{address: string, allow?: ?string, networkRules: string[]}} ContainerRule
 * @typedef {{node: LocalNode, status: Status, peers: Member[], containers: Container[], devices: Device[], matrix: Row[], why: Explanation, connections: ConnectionReport, rules: ContainerRule[]}} Routes
 */

const POLL_MILLIS = 3000;
const TIMEOUT_MILLIS = 25000;
/** Longer than the server waits for the agent, so that no report is abandoned while the nodes still work on it. */
const CONNECTIONS_TIMEOUT_MILLIS = 100_000;

/**
 * @template {keyof Routes} R
 * @param {R} route
 * @param {string[][]} query
 * @returns {Promise<Routes[R]>}
 */
export async function get(route, query = []) {
  const url = `api/${route}?${new URLSearchParams(query)}`;
  const signal = AbortSignal.timeout(route === 'connections' ? CONNECTIONS_TIMEOUT_MILLIS : TIMEOUT_MILLIS);
  const response = await fetch(url, { signal }).catch(() => {
    throw new Error('`warren web` does not answer; check that it and any SSH tunnel are running');
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/**
 * Repeats a task while the tab is visible. Runs never overlap.
 * @param {() => Promise<void>} task
 * @returns {() => void} requests an early run
 */
export function poll(task) {
  let timer = 0;
  let running = false;
  let requested = false;
  async function run() {
    clearTimeout(timer);
    requested = running;
    if (running || document.hidden) return;
    running = true;
    try {
      await task();
    } finally {
      running = false;
      timer = setTimeout(run, requested ? 0 : POLL_MILLIS);
    }
  }
  document.addEventListener('visibilitychange', run);
  timer = setTimeout(run);
  return run;
}

/**
 * Repeats an expensive task while it is wanted and the tab is visible. Nothing shortens the pause after a run.
 * @param {() => boolean} isWanted
 * @param {number} pauseMillis
 * @param {() => Promise<void>} task
 * @returns {() => void} to be called when the task may have become wanted
 */
export function pollWhile(isWanted, pauseMillis, task) {
  let busy = false;
  function run() {
    if (busy || document.hidden || !isWanted()) return;
    busy = true;
    task().finally(() => setTimeout(() => {
      busy = false;
      run();
    }, pauseMillis));
  }
  document.addEventListener('visibilitychange', run);
  return run;
}
