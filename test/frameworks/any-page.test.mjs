// Follows docs/any-page.md in Django, Rails and Laravel. Each app has the page's token route, and a
// route /sign-in, which starts a session and shows the page's two tags.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { freePort } from '../../client/cli/dist/ports.js';
import { Project } from '../../client/cli/test/lib.mjs';
import { launch, newPage } from '../browser/lib/browser.mjs';
import { blocksOf, read, root } from '../manual/pages.mjs';

const codeIn = (language) => blocksOf('docs/any-page.md').filter((block) => block.language === language).map(({ code }) => code);
const [, loadVariables, addMembers] = codeIn('sh');

const DJANGO_SIGN_IN = `
from django.contrib import auth

def sign_in(request):
    auth.login(request, auth.get_user_model().objects.create(pk=request.GET["id"], username=request.GET["name"]))
    return HttpResponse(open("page.html"))

urlpatterns += [path("sign-in", sign_in)]
`;

const FRAMEWORKS = {
  Django: {
    needs: 'micromamba',
    probe: '"$PYTHON" -c "import django"',
    files: { routes: codeIn('python')[0] + DJANGO_SIGN_IN },
    start: `${loadVariables}
      "$PYTHON" -m django startproject shop .
      cat routes >> shop/urls.py
      "$PYTHON" manage.py migrate
      exec "$PYTHON" -u manage.py runserver --noreload "127.0.0.1:$PORT"`,
    ready: /Quit the server/,
  },
  Rails: {
    needs: 'the Debian packages ruby-railties, ruby-jwt and ruby-webrick',
    probe: 'ruby -r rails -r jwt -r webrick -e ""',
    files: {
      'app.rb': read('test/frameworks/testdata/rails.rb'),
      'config/routes.rb': `Rails.application.routes.draw do\n${codeIn('ruby')[0]}get "/sign-in", to: "application#sign_in"\nend`,
      'app/controllers/chat_tokens_controller.rb': codeIn('ruby')[1],
    },
    start: `${loadVariables} exec ruby app.rb "$PORT"`,
    ready: /HTTPServer#start/,
  },
  Laravel: {
    needs: 'the Debian packages php-cli, php-laravel-framework and php-sqlite3',
    probe: `php -r 'require "Illuminate/autoload.php"; new PDO("sqlite::memory:");'`,
    files: {
      'index.php': read('test/frameworks/testdata/laravel.php'),
      'config/app.php': '<?php return [];',
      'config/services.php': `<?php return [${codeIn('php')[0]}];`,
      'routes/web.php': `<?php use Illuminate\\Support\\Facades\\Route;\n${codeIn('php')[1]}`,
      'bootstrap/cache/.gitignore': '',
      'users.sqlite': '',
    },
    start: 'exec php -S "127.0.0.1:$PORT" index.php',
    ready: /started/,
  },
};

for (const [framework, { needs, probe, files, start, ready }] of Object.entries(FRAMEWORKS)) {
  const skip = process.env.CI !== 'true' && spawnSync('sh', ['-c', probe]).status !== 0 && `needs ${needs}`;

  test(`two users of a ${framework} app chat, and a visitor gets no token`, { skip }, async (t) => {
    const browser = await launch();
    t.after(() => browser.close());
    const app = new Project(t);
    await app.dev();
    const tags = codeIn('html')[0].replace('http://127.0.0.1:8080', app.env.STARLING_URL);
    for (const [name, text] of Object.entries({ ...files, 'page.html': `<!doctype html><link rel="icon" href="data:,">${tags}` })) {
      mkdirSync(dirname(join(app.folder, name)), { recursive: true });
      app.write(name, text);
    }
    const PORT = await freePort();
    const backend = app.run('sh', ['-ec', start], { PORT, PYTHONPATH: `${root}client/python/src`, PYTHONDONTWRITEBYTECODE: '1' });
    await backend.prints(ready);
    assert.equal(await app.run('sh', ['-ec', loadVariables + addMembers]).ended, 0);

    async function expectFromRoute(page, status) {
      const response = await page.request.get('/api/token', { maxRedirects: 0 });
      assert.equal(response.status(), status, backend.output);
      assert.match(response.headers()['cache-control'], /no-store/);
    }

    async function signIn(id, name) {
      const page = await newPage(browser, { baseURL: `http://127.0.0.1:${PORT}` });
      await expectFromRoute(page, 401);
      await page.goto(`/sign-in?${new URLSearchParams({ id, name })}`);
      await expectFromRoute(page, 200);
      return page;
    }

    const [zoe, ben, cleo] = [await signIn(1, 'Zoë'), await signIn(2, 'Ben'), await signIn(3, 'Cleo')];
    for (const page of [zoe, ben]) await page.getByRole('navigation', { name: 'Rooms' }).getByText('Team').click();
    await zoe.getByLabel('Message', { exact: true }).fill('Welcome');
    await zoe.keyboard.press('Enter');
    await ben.locator('.st-message', { hasText: /Zoë.*Welcome/ }).waitFor();
    await cleo.getByText('No chats yet').waitFor();
    assert.deepEqual([zoe, ben, cleo].flatMap(({ problems }) => problems), []);
  });
}
