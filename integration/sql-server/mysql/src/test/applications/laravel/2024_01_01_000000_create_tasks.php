<?php

use Illuminate\Database\Capsule\Manager as DB;

return new class extends Illuminate\Database\Migrations\Migration {
    public function up()
    {
        DB::schema()->create('users', function ($table) {
            $table->id();
            $table->string('email')->unique();
            $table->string('nick', 20)->nullable()->comment('Shown to others');
            $table->boolean('admin')->default(false);
            $table->set('roles', ['read', 'write'])->nullable();
            $table->json('options')->nullable();
            $table->timestamps();
        });
        DB::schema()->create('tasks', function ($table) {
            $table->increments('id');
            $table->foreignId('user_id')->constrained()->cascadeOnDelete();
            $table->enum('priority', ['low', 'high'])->index();
            $table->float('hours');
            $table->year('season')->nullable();
            $table->timestamp('due')->useCurrent();
            $table->nullableUuidMorphs('subject');
        });
        DB::connection()->getDoctrineConnection()->getDatabasePlatform()->registerDoctrineTypeMapping('enum', 'string');
        DB::schema()->table('users', fn ($table) => $table->string('nick', 50)->nullable()->change());
        DB::schema()->table('users', fn ($table) => $table->renameColumn('nick', 'name'));
    }

    public function down()
    {
        DB::schema()->table('tasks', fn ($table) => $table->dropConstrainedForeignId('user_id'));
        DB::schema()->drop('tasks');
        DB::schema()->dropIfExists('users');
    }
};
