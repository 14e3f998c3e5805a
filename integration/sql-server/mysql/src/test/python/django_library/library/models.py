from django.conf import settings
from django.db import models


class Author(models.Model):
    name = models.CharField(max_length=100, unique=True)
    born = models.DateField(null=True)


class Book(models.Model):
    title = models.CharField(max_length=200)
    price = models.DecimalField(max_digits=8, decimal_places=2, default=0)
    genre = models.CharField(max_length=20, default="", db_collation="utf8mb4_0900_ai_ci")
    copies = models.PositiveIntegerField(default=1)
    lendable = models.BooleanField(default=True)
    details = models.JSONField(default=dict)
    author = models.ForeignKey(Author, models.CASCADE, null=True, related_name="books")
    readers = models.ManyToManyField(settings.AUTH_USER_MODEL)

    class Meta:
        indexes = [models.Index(fields=["title", "-price"], name="by_title")]


class Loan(models.Model):
    id = models.UUIDField(primary_key=True)
    book = models.ForeignKey(Book, models.CASCADE)
    start = models.DateTimeField()
    period = models.DurationField()
    reminder = models.TimeField(null=True)
