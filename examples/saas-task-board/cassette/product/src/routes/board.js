// The tasks of the team that is signed in. The team is the session's: no request can name another.

export function boardRoutes({ board }) {
  return [
    {
      method: 'GET',
      path: '/api/tasks',
      access: 'member',
      handle: async ({ session }) => ({ body: { tasks: await board.list(session.team.id) } }),
    },
    {
      method: 'POST',
      path: '/api/tasks',
      access: 'member',
      handle: async ({ session, body }) => ({ status: 201, body: await board.create(session.team.id, session.user.id, body) }),
    },
    {
      method: 'PATCH',
      path: '/api/tasks/:id',
      access: 'member',
      handle: async ({ session, params, body }) => ({ body: await board.change(session.team.id, params.id, body) }),
    },
    {
      method: 'DELETE',
      path: '/api/tasks/:id',
      access: 'member',
      handle: async ({ session, params }) => {
        await board.remove(session.team.id, params.id);
        return { status: 204 };
      },
    },
  ];
}
