from apps.core.generic import crud
from apps.lessons.models import Lesson
from apps.teams.guards import admin_only

NAV = [(10, "Lessons", "lesson_list")]
urlpatterns = crud("t/<team>/lessons/", Lesson, "name seats", write=admin_only)
