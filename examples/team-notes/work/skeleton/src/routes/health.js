export default function health(app, db) {
  app.get('/health', async (_request, response) => {
    const ok = await db.rows('SELECT 1').then(() => true, () => false);
    response.status(ok ? 200 : 503).json({ ok });
  });
}
