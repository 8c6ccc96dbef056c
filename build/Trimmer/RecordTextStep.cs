using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Linker;

namespace Hhs.Trimmer;

/// <summary>Removes the generated <c>ToString</c> of internal records, which then print only their type. It runs before ILLink marks the used code.</summary>
/// <remarks>ILLink would keep it for every record, with each property's name and getter. A record in an interpolated string keeps it.</remarks>
internal sealed class RecordTextStep : LibraryStep
{
    protected override void Run(LinkContext context)
    {
        var printed = Instructions.Select(PrintedType).Select(type => type?.GetElementType().FullName).OfType<string>().ToHashSet();
        foreach (var type in ClosedTypes.Where(type => IsInternal(type) && !IsPrinted(type)))
        {
            if (type.Methods.FirstOrDefault(method => method.Name == "ToString" && IsGenerated(method)) is { } toString) type.Methods.Remove(toString);
        }

        bool IsPrinted(TypeDefinition? type) =>
            type is { BaseType: { } parent } && (printed.Contains(type.FullName) || IsPrinted(context.TryResolve(parent)));
    }

    private static TypeReference? PrintedType(Instruction instruction) => instruction.Operand switch
    {
        GenericInstanceMethod { Name: "AppendFormatted" } call => call.GenericArguments[0],
        MethodReference { Name: "ToString" } when instruction.Previous is { OpCode.Code: Code.Constrained, Operand: TypeReference value } => value,
        MethodReference { Name: "ToString" } call => call.DeclaringType,
        _ => null,
    };
}
