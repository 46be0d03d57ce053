// A shop's own code that deletes an item, which the module's middleware does not cover.
const { deleteInventoryItemWorkflow } = require("@medusajs/medusa/core-flows");

exports.DELETE = async ({ scope, params }, response) => {
  await deleteInventoryItemWorkflow(scope).run({ input: [params.id] });
  response.json({});
};
