FROM python:3.15-slim-trixie
ENV PYTHONUNBUFFERED=1
WORKDIR /app
COPY requirements.txt ./
RUN pip install --no-cache-dir --no-deps -r requirements.txt && pip check
COPY . .
# Collecting needs the production settings, but uses none of these values.
RUN SECRET_KEY=unused DOMAIN=unused SMTP_URL=smtp://unused DATABASE_URL=postgres://unused/unused python manage.py collectstatic --noinput
RUN useradd --system --no-create-home app
# starter:begin uploads
RUN mkdir /uploads && chown app /uploads
# starter:end uploads
USER app
EXPOSE 8000
CMD ["sh", "-c", "python manage.py migrate --noinput && exec gunicorn --config config/gunicorn.py"]
