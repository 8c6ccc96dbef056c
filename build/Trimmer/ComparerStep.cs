using Mono.Cecil;
using Mono.Linker;

namespace Hhs.Trimmer;

/// <summary>Lets the generated equality of closed records use the comparer of <c>object</c> for all classes, instead of one for each.</summary>
internal sealed class ComparerStep : LibraryStep
{
    protected override void Run(LinkContext context)
    {
        var methods = ClosedTypes.SelectMany(type => type.Methods)
            .Where(method => method is { Name: "Equals" or "GetHashCode", HasBody: true } && IsGenerated(method));
        foreach (var instruction in methods.SelectMany(method => method.Body.Instructions))
        {
            if (instruction.Operand is MethodReference { DeclaringType: GenericInstanceType { Name: "EqualityComparer`1" } comparer } call
                && Signatures.IsClass(comparer.GenericArguments[0])) instruction.Operand = ForObjects(call);
        }
    }

    // Other code shares the reference, so it is copied.
    private static MethodReference ForObjects(MethodReference call)
    {
        var comparer = new GenericInstanceType(call.DeclaringType.GetElementType()) { GenericArguments = { call.Module.TypeSystem.Object } };
        var copy = new MethodReference(call.Name, call.ReturnType, comparer) { HasThis = call.HasThis };
        foreach (var parameter in call.Parameters) copy.Parameters.Add(new(parameter.ParameterType));
        return copy;
    }
}
