from django.db import models
from django.utils import timezone


class QueuedMail(models.Model):
    """One message to one recipient, so that a refused address affects no other."""

    sender = models.CharField()
    to = models.CharField()
    subject = models.TextField()
    body = models.TextField()
    raw = models.BinaryField()
    created_at = models.DateTimeField(auto_now_add=True)
    due_at = models.DateTimeField(default=timezone.now, null=True, db_index=True)  # null: sent, or given up
    sent_at = models.DateTimeField(null=True)
    attempts = models.PositiveSmallIntegerField(default=0)
    error = models.TextField(blank=True)
