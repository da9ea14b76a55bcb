from apps.kilns.models import Kiln
from django import forms
from django.http import HttpResponse
from django.urls import path


class Choice(forms.Form):
    kiln = forms.ModelChoiceField(Kiln.objects.all())


def view(request):
    return HttpResponse(str(Choice()))


urlpatterns = [path("t/<team>/choices/", view)]
