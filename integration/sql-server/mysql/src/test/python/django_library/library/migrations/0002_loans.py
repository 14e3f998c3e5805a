from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("library", "0001_initial"), migrations.swappable_dependency(settings.AUTH_USER_MODEL)]
    operations = [
        migrations.RenameField("book", "name", "title"),
        migrations.AlterField("book", "title", models.CharField(max_length=200)),
        migrations.AlterField("book", "price", models.DecimalField(max_digits=8, decimal_places=2, default=0)),
        migrations.RemoveField("book", "shelf"),
        migrations.AddField("book", "genre", models.CharField(max_length=20, default="", db_collation="utf8mb4_0900_ai_ci")),
        migrations.AddField("book", "copies", models.PositiveIntegerField(default=1)),
        migrations.AddField("book", "lendable", models.BooleanField(default=True)),
        migrations.AddField("book", "details", models.JSONField(default=dict)),
        migrations.AddField(
            "book", "author", models.ForeignKey("library.author", models.CASCADE, null=True, related_name="books")
        ),
        migrations.AddField("book", "readers", models.ManyToManyField(settings.AUTH_USER_MODEL)),
        migrations.AddIndex("book", models.Index(fields=["title", "-price"], name="by_title")),
        migrations.CreateModel(
            "Loan",
            [
                ("id", models.UUIDField(primary_key=True, serialize=False)),
                ("book", models.ForeignKey("library.book", models.CASCADE)),
                ("start", models.DateTimeField()),
                ("period", models.DurationField()),
                ("reminder", models.TimeField(null=True)),
            ],
        ),
    ]
