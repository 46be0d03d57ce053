// A shop's own code that runs an order workflow, which the module's middleware does not cover.
const { confirmReturnReceiveWorkflow } = require("@medusajs/medusa/core-flows");
const { withOrderLock } = require("holdfast-medusa/middlewares");

exports.POST = async ({ scope, params, body }, response) => {
  const confirm = () => confirmReturnReceiveWorkflow(scope).run({ input: { return_id: params.id } });
  await (body.lock ? withOrderLock(scope, body.lock, confirm) : confirm());
  response.json({});
};
