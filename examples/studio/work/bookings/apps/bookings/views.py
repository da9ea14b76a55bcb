from typing import Any

from django.http import HttpResponse

from apps.bookings.models import Booking
from apps.core.generic import Create
from apps.lessons.models import Lesson
from apps.mail.send import send


class Book(Create):
    def form_valid(self, form: Any) -> HttpResponse:
        lesson = Lesson.of(self.request).select_for_update().get(pk=form.instance.lesson_id)
        booked = Booking.of(self.request).filter(lesson=lesson)
        if booked.filter(created_by=self.request.user).exists():
            form.add_error(None, "You have a seat already.")
        elif booked.count() >= lesson.seats:
            form.add_error(None, "This lesson is full.")
        if form.errors:
            return self.form_invalid(form)
        send(self.request.user.email, f"Booked: {lesson}", "See you there.")
        return super().form_valid(form)
