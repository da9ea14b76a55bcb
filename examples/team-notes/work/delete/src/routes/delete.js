import { field, refuse } from '../requests.js';
import { signedIn } from '../sessions.js';

export default function deleting(app, db) {
  app.delete('/api/notes/:note', async (request, response) => {
    const { team } = await signedIn(db, request, 'owner');
    const [note] = await db.rows('DELETE FROM notes WHERE id::text = $1 AND team = $2 RETURNING id', field(request.params, 'note'), team);
    if (!note) refuse(404, 'there is no such note');
    response.sendStatus(204);
  });
}
