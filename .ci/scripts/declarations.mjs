// Compares a module with the .d.ts file beside it. TypeScript itself reads only one of the two.
import ts from 'typescript';

/**
 * @param {string} module The path of a JavaScript module with JSDoc types.
 * @param {ts.CompilerOptions} options
 * @returns {string[]} The differences.
 */
export function compareWithDeclarations(module, options) {
  const declarations = module.replace(/\.js$/, '.d.ts');
  // A declared type may show only the public part of a class, so the parameters are compared in both directions.
  const program = ts.createProgram([module, declarations], { ...options, strictFunctionTypes: false });
  const checker = program.getTypeChecker();
  const [actual, declared] = [module, declarations].map(file => exportsOf(checker, program.getSourceFile(file)));
  const isValue = symbol => Boolean(symbol.flags & ts.SymbolFlags.Value);
  const typeOf = symbol => isValue(symbol) ? checker.getTypeOfSymbol(symbol) : checker.getDeclaredTypeOfSymbol(symbol);

  /** A type is compared by its properties, because a missing optional one would not make the whole type differ. */
  function compare(name, symbol) {
    if (!actual.has(name)) return isValue(symbol) ? [`${name} is not exported`] : [];
    const type = typeOf(actual.get(name));
    if (isValue(symbol)) return checker.isTypeAssignableTo(type, typeOf(symbol)) ? [] : [`${name} has another type`];
    return typeOf(symbol).getProperties().flatMap(property => {
      const own = type.getProperty(property.name);
      if (!own) return [`${name}.${property.name} does not exist`];
      return checker.isTypeAssignableTo(typeOf(own), typeOf(property)) ? [] : [`${name}.${property.name} has another type`];
    });
  }

  const undeclared = [...actual.keys()].filter(name => !declared.has(name)).map(name => `${name} is not declared`);
  return [...undeclared, ...[...declared].flatMap(([name, symbol]) => compare(name, symbol))].map(difference => `${declarations}: ${difference}`);
}

/**
 * @param {ts.TypeChecker} checker
 * @param {ts.SourceFile} file
 * @returns {Map<string, ts.Symbol>}
 */
function exportsOf(checker, file) {
  const resolve = symbol => symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  return new Map(checker.getExportsOfModule(checker.getSymbolAtLocation(file)).map(symbol => [symbol.name, resolve(symbol)]));
}
