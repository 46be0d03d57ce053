// Prints the public API of the built package, one fact per line. An addition adds lines and removes none, so a later API is
// compatible with a recorded one if it has all of its lines.
import { fileURLToPath } from "node:url";
import ts from "typescript";

const DIST = fileURLToPath(new URL("../dist/", import.meta.url));

const program = ts.createProgram([`${DIST}index.d.ts`], { module: ts.ModuleKind.NodeNext, types: [] });
const checker = program.getTypeChecker();
const printer = ts.createPrinter({ removeComments: true });
/** @type {Set<string>} */
const facts = new Set();

/** @param {ts.Node} node */
function text(node) {
  return printer.printNode(ts.EmitHint.Unspecified, node, node.getSourceFile()).replace(/\s+/g, " ");
}

/**
 * Each alternative of a union and each member of an object is a fact of its own, because both may grow.
 * @param {string} path
 * @param {ts.TypeNode | undefined} type
 */
function addType(path, type) {
  if (type === undefined) facts.add(path);
  else if (ts.isParenthesizedTypeNode(type)) addType(path, type.type);
  else if (ts.isArrayTypeNode(type)) addType(`${path}[]`, type.elementType);
  else if (ts.isTypeLiteralNode(type)) for (const member of type.members) addMember(path, member);
  else if (ts.isUnionTypeNode(type)) for (const part of type.types) addType(path + tagOf(part), part);
  else if (ts.isIntersectionTypeNode(type)) for (const part of type.types) addType(path, part);
  else facts.add(`${path}: ${text(type).replace(/components\["schemas"\]\["(\w+)"\]/g, "$1")}`);
}

/**
 * The literal that tells an object from the others in its union, such as a command's `op`.
 * @param {ts.TypeNode} type
 * @returns {string}
 */
function tagOf(type) {
  if (ts.isParenthesizedTypeNode(type)) return tagOf(type.type);
  if (ts.isIntersectionTypeNode(type)) return type.types.map(tagOf).join("");
  const members = ts.isTypeLiteralNode(type) ? type.members.filter(ts.isPropertySignature) : [];
  const tag = members.find((member) => member.type && ts.isLiteralTypeNode(member.type))?.type;
  return tag ? `<${text(tag)}>` : "";
}

/**
 * @param {string} path
 * @param {ts.SignatureDeclaration} signature
 */
function addSignature(path, { parameters, type }) {
  const required = parameters.filter((parameter) => !parameter.questionToken && !parameter.dotDotDotToken).length;
  for (let count = required; count <= parameters.length; count++) facts.add(`${path} takes ${count} arguments`);
  for (const [index, parameter] of parameters.entries()) addType(`${path} argument ${index + 1}`, parameter.type);
  if (type) addType(`${path} returns`, type);
}

/**
 * @param {string} owner
 * @param {ts.NamedDeclaration} member
 */
function addMember(owner, member) {
  const isHidden = ts.getCombinedModifierFlags(member) & ts.ModifierFlags.NonPublicAccessibilityModifier;
  const file = member.getSourceFile().fileName;
  if (isHidden || !file.startsWith(DIST) || (member.name && ts.isPrivateIdentifier(member.name))) return;
  const path = member.name ? `${owner}.${text(member.name)}` : owner;
  if (ts.isFunctionLike(member)) addSignature(path, member);
  else if (ts.isPropertySignature(member) || ts.isPropertyDeclaration(member)) {
    addType(path, member.type);
    // Whether a generated field may change its optionality depends on the direction, which the OpenAPI comparison knows.
    if (!file.endsWith("generated.d.ts")) facts.add(`${path} is ${member.questionToken ? "optional" : "required"}`);
  }
}

/**
 * Includes inherited members, so that a member may move to a base class.
 * @param {string} owner
 * @param {ts.Type} type
 */
function addMembers(owner, type) {
  for (const member of type.getProperties()) for (const node of member.declarations ?? []) addMember(owner, node);
  for (const signature of type.getConstructSignatures()) {
    if (signature.declaration) addMember(`${owner}.constructor`, signature.getDeclaration());
  }
}

/**
 * @param {string} name
 * @param {ts.Type} type
 */
function addErrorBases(name, type) {
  for (const base of type.getBaseTypes() ?? []) {
    if (base.symbol.name.endsWith("Error")) facts.add(`${name} extends ${base.symbol.name}`);
    addErrorBases(name, base);
  }
}

const index = program.getSourceFile(`${DIST}index.d.ts`);
const entry = index && checker.getSymbolAtLocation(index);
if (!entry) throw new Error("dist/index.d.ts is missing: run npm run build");
for (const exported of checker.getExportsOfModule(entry)) {
  const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  const { name } = exported;
  facts.add(name);
  for (const node of symbol.declarations ?? []) {
    if (ts.isFunctionDeclaration(node)) addSignature(name, node);
    else if (ts.isVariableDeclaration(node) && node.type && ts.isFunctionTypeNode(node.type)) addSignature(name, node.type);
    else if (ts.isTypeAliasDeclaration(node) || ts.isVariableDeclaration(node)) addType(name, node.type);
    else addMembers(name, checker.getDeclaredTypeOfSymbol(symbol));
    if (ts.isClassDeclaration(node)) {
      addMembers(`typeof ${name}`, checker.getTypeOfSymbol(symbol));
      addErrorBases(name, checker.getDeclaredTypeOfSymbol(symbol));
    }
  }
}
console.log([...facts].sort().join("\n"));
