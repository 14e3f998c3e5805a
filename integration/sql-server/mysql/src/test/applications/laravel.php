<?php
// Runs Laravel's migrations twice concurrently and once more, and prints the schema as Doctrine sees it, and some query results.
foreach (['Illuminate/Cache', 'Illuminate/Database', 'Illuminate/Events', 'Illuminate/Filesystem', 'Doctrine/DBAL'] as $library) {
    require "$library/autoload.php";
}

use Illuminate\Cache\DatabaseLock;
use Illuminate\Database\Capsule\Manager as DB;
use Illuminate\Database\Migrations\{DatabaseMigrationRepository, Migrator};

$capsule = new DB();
$capsule->addConnection([
    'driver' => 'mysql', 'host' => getenv('MYSQL_HOST'), 'port' => getenv('MYSQL_PORT'), 'database' => getenv('MYSQL_DATABASE'),
    'username' => getenv('MYSQL_USER'), 'password' => getenv('MYSQL_PASSWORD'),
    'charset' => 'utf8mb4', 'collation' => 'utf8mb4_unicode_ci', 'strict' => true,
]);
$capsule->setAsGlobal();

$history = new DatabaseMigrationRepository($capsule->getDatabaseManager(), 'migrations');
$migrator = new Migrator($history, $capsule->getDatabaseManager(), new Illuminate\Filesystem\Filesystem());
if ($argc > 1) {
    // Laravel 8's migrator takes no lock. Later versions take this one for `migrate --isolated`.
    $lock = new DatabaseLock(DB::connection(), 'cache_locks', 'migrate', 3600);
    echo $lock->block(300, fn () => count($migrator->run([__DIR__ . '/laravel'])));
    exit;
}
$history->createRepository();
DB::schema()->create('cache_locks', function ($table) {
    $table->string('key')->primary();
    $table->string('owner');
    $table->integer('expiration');
});
$runs = collect([1, 2])->map(fn () => popen(escapeshellarg(PHP_BINARY) . ' ' . escapeshellarg(__FILE__) . ' migrate', 'r'));
$applied = $runs->map(fn ($run) => stream_get_contents($run))->sort()->implode(' and ');
echo "concurrent runs: $applied\n";
if ($applied !== '0 and 1') {
    exit(1);
}
echo 'later run: ', count($migrator->run([__DIR__ . '/laravel'])), "\n";

$doctrine = DB::connection()->getDoctrineConnection();
$platform = $doctrine->getDatabasePlatform();
$platform->registerDoctrineTypeMapping('enum', 'string');
$schemas = $doctrine->createSchemaManager();
// The order of indexes varies between runs, also on MySQL.
echo collect($schemas->introspectSchema()->toSql($platform))->flatMap(fn ($sql) => explode(', ', $sql))->sort()->implode("\n"), "\n";

$wanted = $schemas->introspectSchema();
$table = $wanted->createTable('events');
foreach (['integer', 'bigint', 'boolean', 'float', 'decimal', 'string', 'guid', 'text', 'blob', 'json', 'date', 'time', 'datetime_immutable'] as $type) {
    $table->addColumn("a_$type", $type, $type === 'boolean' ? ['default' => false] : []);
}
$table->setPrimaryKey(['a_integer']);
foreach (['first', 'second'] as $run) {
    $changes = $platform->getAlterSchemaSQL($schemas->createComparator()->compareSchemas($schemas->introspectSchema(), $wanted));
    array_map([$doctrine, 'executeStatement'], $changes);
    echo "$run comparison: ", json_encode($changes), "\n";
}

$ann = DB::table('users')->insertGetId(['email' => 'Ann@example.com', 'roles' => 'write,read', 'options' => '{"tags": ["a"], "size": 2}']);
foreach (['high', 'low', 'high'] as $i => $priority) {
    DB::table('tasks')->insert(['user_id' => $ann, 'priority' => $priority, 'hours' => $i + 1.256, 'due' => "2024-0" . ($i + 1) . "-15 10:00:00"]);
}
DB::table('users')->upsert([['email' => 'ann@example.com', 'admin' => true]], ['email'], ['admin']);
DB::table('users')->where('id', $ann)->update(['options->size' => 3]);
DB::table('tasks')->whereMonth('due', 2)->increment('hours');
echo json_encode([
    DB::table('users')->whereJsonContains('options->tags', 'a')->where('options->size', 3)->get(['id', 'email', 'admin', 'roles', 'options']),
    DB::table('tasks')->orderBy('priority')->orderByDesc('id')->get(['id', 'priority', 'hours']),
    DB::table('tasks')->whereDate('due', '>', '2024-01-15')->avg('id'),
]), "\n";
echo 'rolled back: ', count($migrator->reset([__DIR__ . '/laravel'])), "\n";
