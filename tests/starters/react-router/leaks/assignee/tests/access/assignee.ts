export default { "/t/:team/assignee": "member" };
