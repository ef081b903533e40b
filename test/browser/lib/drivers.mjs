// Starts a browser of each engine behind the same few functions. Playwright only drives its own builds of
// WebKit and Firefox, so those of the distribution get plain W3C WebDriver, on a screen of their own.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launch, newPage, until } from './browser.mjs';

/** The time for one request. WebKit's driver can hang without an error. */
const REQUEST_MS = 60_000;
const SCREEN_WIDTH = 1400;
const KEYS = {
  Backspace: '\uE003', Tab: '\uE004', Enter: '\uE007', Shift: '\uE008', Control: '\uE009', Escape: '\uE00C',
  PageUp: '\uE00E', End: '\uE010', Home: '\uE011', ArrowUp: '\uE013', ArrowDown: '\uE015',
};
/** Firefox must neither call home nor update itself. The tests only use IP addresses. */
const QUIET = {
  'network.dns.disabled': true, 'network.trr.mode': 5, 'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false, 'app.normandy.enabled': false, 'dom.push.connection.enabled': false,
  'services.settings.server': 'data:,#remote-settings-dummy/v1', 'media.gmp-manager.updateEnabled': false,
};

const installed = (paths) => paths.find((path) => existsSync(path));

/** For each engine: the command of its driver, and what to ask that for. */
const WEBDRIVERS = {
  webkit: (port) => [['WebKitWebDriver', `--port=${port}`], {
    'webkitgtk:browserOptions': {
      args: ['--automation'],
      binary: installed(readdirSync('/usr/lib').flatMap((folder) => (
        ['webkit2gtk-4.1', 'webkit2gtk-4.0', 'webkitgtk-6.0'].map((name) => `/usr/lib/${folder}/${name}/MiniBrowser`)))),
    },
  }],
  firefox: (port) => [[process.env.GECKODRIVER ?? 'geckodriver', `--port=${port}`, '--websocket-port=0'], {
    'moz:firefoxOptions': { binary: installed(['/usr/bin/firefox-esr']), prefs: QUIET },
  }],
};

/** Starts "chromium", "webkit" or "firefox". */
export function startDriver(engine) {
  if (engine === 'chromium') return startChromium();
  if (!WEBDRIVERS[engine]) throw new Error(`the engine must be chromium, webkit or firefox, not "${engine}"`);
  return startWebDriver(engine);
}

async function startChromium() {
  const browser = await launch();
  const page = await newPage(browser);
  return {
    go: (url) => page.goto(url),
    evaluate: (expression) => page.evaluate(expression),
    resize: (width, height) => page.setViewportSize({ width, height }),
    point: (x, y) => page.mouse.move(x, y),
    click: (x, y) => page.mouse.click(x, y),
    type: (text) => page.keyboard.type(text),
    press: (keys) => page.keyboard.press(keys),
    choose: async (input, path) => (await page.evaluateHandle(input)).setInputFiles(path),
    screenshot: () => page.screenshot({ caret: 'initial' }),
    stop: () => browser.close(),
  };
}

async function startWebDriver(engine) {
  const home = mkdtempSync(join(tmpdir(), `starling-${engine}-`));
  const groups = [];
  // Xvfb leaves its socket behind unless it gets SIGTERM. A browser that hangs needs SIGKILL.
  function kill() {
    for (const [{ pid }, signal] of groups.splice(0)) {
      try {
        process.kill(-pid, signal);
      } catch {} // It has ended already.
    }
  }
  function stop() {
    kill();
    process.off('exit', stop);
    rmSync(home, { recursive: true, force: true, maxRetries: 10 });
  }
  async function run([program, ...args], signal, options) {
    const child = spawn(program, args, { detached: true, stdio: 'ignore', ...options });
    await once(child, 'spawn');
    groups.unshift([child, signal]);
    return child;
  }
  process.on('exit', stop);

  try {
    const screen = await run(['Xvfb', '-displayfd', '1', '-screen', '0', `${SCREEN_WIDTH}x1000x24`, '-nolisten', 'tcp'], 'SIGTERM', {
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const [display] = await once(screen.stdout, 'data', { signal: AbortSignal.timeout(REQUEST_MS) });
    const port = await freePort();
    const [command, capabilities] = WEBDRIVERS[engine](port);
    await run(command, 'SIGKILL', {
      env: {
        PATH: process.env.PATH, LANG: 'C.UTF-8', HOME: home, TMPDIR: home, DISPLAY: `:${parseInt(display, 10)}`,
        NO_AT_BRIDGE: '1', MOZ_REMOTE_SETTINGS_DEVTOOLS: '1', WEBKIT_DISABLE_DMABUF_RENDERER: '1',
        WEBKIT_DISABLE_COMPOSITING_MODE: '1', JSC_useDFGJIT: '0', // Optimizing costs more than it saves in short tests.
      },
    });
    return Object.assign(await openSession(`http://127.0.0.1:${port}`, capabilities), { stop });
  } catch (error) {
    stop();
    throw error;
  }
}

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}

async function openSession(origin, alwaysMatch) {
  let base = origin;
  let silence;

  /** Sends a command. After one without an answer, all others fail at once. */
  async function ask(path, body, method = body ? 'POST' : 'GET') {
    if (silence) throw silence;
    const signal = AbortSignal.timeout(REQUEST_MS);
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(base + path, { method, signal, headers, body: body && JSON.stringify(body) }).catch((error) => {
      if (signal.aborted) silence = new Error(`the driver has not answered ${path} within ${REQUEST_MS} ms`);
      throw silence ?? error;
    });
    const { value } = await response.json();
    if (!response.ok) throw new Error(`${path}: ${value.error}: ${value.message}`);
    return value;
  }

  await until(() => ask('/status').catch(() => {}), Boolean, 'the driver');
  base += `/session/${(await ask('/session', { capabilities: { alwaysMatch } })).sessionId}`;

  // Firefox gives each script a global object of its own.
  const evaluate = (expression) => ask('/execute/sync', { script: `const globalThis = window; return ${expression}`, args: [] });
  const mouse = (...actions) => ask('/actions', { actions: [{ type: 'pointer', id: 'mouse', actions }] });
  const keyboard = (actions) => ask('/actions', { actions: [{ type: 'key', id: 'keyboard', actions }] });
  const stroke = (values) => [
    ...values.map((value) => ({ type: 'keyDown', value })), ...values.toReversed().map((value) => ({ type: 'keyUp', value })),
  ];
  return {
    go: (url) => ask('/url', { url }),
    evaluate,
    async resize(width, height) {
      const [inner, outer] = await evaluate('[[innerWidth, innerHeight], [outerWidth, outerHeight]]');
      if (inner[0] === width && inner[1] === height) return;
      // Without a window manager, a window only has the focus while it covers the pointer, in the screen's middle.
      const x = Math.max(0, Math.round((SCREEN_WIDTH - width) / 2));
      await ask('/window/rect', { x, y: 0, width: width + outer[0] - inner[0], height: height + outer[1] - inner[1] });
    },
    point: (x, y) => mouse({ type: 'pointerMove', x, y }),
    click: (x, y) => mouse({ type: 'pointerMove', x, y }, { type: 'pointerDown', button: 0 }, { type: 'pointerUp', button: 0 }),
    type: (text) => keyboard([...text].flatMap((letter) => stroke([letter]))),
    async press(keys) {
      await keyboard(stroke(keys.split('+').map((name) => KEYS[name] ?? name)));
      if (keys.includes('+')) await ask('/actions', undefined, 'DELETE'); // WebKit would keep the modifier down.
    },
    choose: async (input, text) => ask(`/element/${Object.values(await evaluate(input))[0]}/value`, { text }),
    screenshot: async () => Buffer.from(await ask('/screenshot'), 'base64'),
  };
}
