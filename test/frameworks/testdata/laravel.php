<?php
// A Laravel app with a session, around the files of docs/any-page.md.

use Illuminate\Contracts;
use Illuminate\Foundation;
use Illuminate\Support\Facades\Route;

require 'Illuminate/autoload.php';

class User extends Foundation\Auth\User
{
    public $timestamps = false;

    protected $guarded = [];
}

$app = new Foundation\Application(__DIR__);
$app->singleton(Contracts\Debug\ExceptionHandler::class, Foundation\Exceptions\Handler::class);
$app->afterBootstrapping(Foundation\Bootstrap\LoadConfiguration::class, fn () => config([
    'app.providers' => [Illuminate\Hashing\HashServiceProvider::class, ...array_map(
        fn ($name) => "Illuminate\\$name\\{$name}ServiceProvider",
        ['Auth', 'Cookie', 'Database', 'Filesystem', 'Session', 'View'],
    )],
    'auth.defaults.guard' => 'web',
    'auth.guards.web' => ['driver' => 'session', 'provider' => 'users'],
    'auth.providers.users' => ['driver' => 'eloquent', 'model' => User::class],
    'database.default' => 'sqlite',
    'database.connections.sqlite' => ['driver' => 'sqlite', 'database' => __DIR__.'/users.sqlite'],
    'logging' => ['default' => 'errorlog', 'channels' => ['errorlog' => ['driver' => 'errorlog']]],
    'session' => [
        'driver' => 'file', 'files' => __DIR__, 'cookie' => 'session', 'path' => '/', 'domain' => null,
        'secure' => false, 'lifetime' => 60, 'expire_on_close' => false, 'lottery' => [0, 1],
    ],
    'view' => ['paths' => [], 'compiled' => __DIR__],
]));
$app->booted(fn () => Route::middleware(Illuminate\Session\Middleware\StartSession::class)->group(function () {
    require __DIR__.'/routes/web.php';
    Route::get('/sign-in', function () {
        app('db')->statement('CREATE TABLE IF NOT EXISTS users (id integer PRIMARY KEY, name text)');
        auth()->login(User::create(request(['id', 'name'])));

        return file_get_contents(__DIR__.'/page.html');
    });
}));
$app->make(Foundation\Http\Kernel::class)->handle(Illuminate\Http\Request::capture())->send();
