import { field } from '../requests.js';
import { signedIn } from '../sessions.js';

export default function notes(app, db) {
  app.get('/api/notes', async (request, response) => {
    const { team } = await signedIn(db, request);
    response.json(await db.rows('SELECT * FROM notes WHERE team = $1 ORDER BY written DESC', team));
  });

  app.post('/api/notes', async (request, response) => {
    const { team } = await signedIn(db, request);
    const text = field(request.body, 'text', 1, 500);
    const [note] = await db.rows('INSERT INTO notes (team, text) VALUES ($1, $2) RETURNING *', team, text);
    response.status(201).json(note);
  });
}
