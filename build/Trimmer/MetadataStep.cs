using Mono.Cecil;
using Mono.Linker;

namespace Hhs.Trimmer;

/// <summary>Removes from closed types what only reflection and compilers read. It runs after ILLink has removed the unused code.</summary>
internal sealed class MetadataStep : LibraryStep
{
    protected override void Run(LinkContext context)
    {
        // A reference finds its member by name and signature, so it must be resolved before those change.
        var references = Instructions.Select(instruction => instruction.Operand is MethodSpecification call ? call.ElementMethod : instruction.Operand)
            .OfType<MemberReference>().Where(member => member is not (TypeReference or IMemberDefinition)).Distinct()
            .Select(reference => (Reference: reference, Target: reference.Resolve())).ToList();
        foreach (var body in Bodies) Signatures.EraseLocals(body);
        foreach (var method in Methods) RemoveAttributes(method, "StateMachineAttribute");
        foreach (var type in ClosedTypes.Where(type => !IsReflected(type, context.Annotations)))
        {
            type.Properties.Clear();
            foreach (var member in (ICustomAttributeProvider[])[type, .. type.Fields, .. type.Methods]) RemoveAttributes(member, Generated);
            if (!IsOfRuntime(type))
            {
                Names.NumberMembers(type, context.Annotations.IsReflectionUsed);
                Signatures.Erase(type, context.Annotations.IsReflectionUsed);
            }
            Names.Shorten(type);
        }
        foreach (var (reference, target) in references.Where(pair => pair.Target is not null))
        {
            reference.Name = target.Name;
            Signatures.EraseAsIn(target, reference);
        }
    }

    // ILLink counts the target of each delegate as reflected, so only constructors and accessors tell.
    private static bool IsReflected(TypeDefinition type, AnnotationStore annotations) =>
        type.IsEnum || type.Name.EndsWith(nameof(Attribute), StringComparison.Ordinal)
        || type.Fields.Any(annotations.IsReflectionUsed) || type.Methods.Any(method => method.IsSpecialName && annotations.IsReflectionUsed(method));

    private static void RemoveAttributes(ICustomAttributeProvider member, string ending)
    {
        foreach (var attribute in member.CustomAttributes.Where(attribute => attribute.AttributeType.Name.EndsWith(ending, StringComparison.Ordinal)).ToList())
            member.CustomAttributes.Remove(attribute);
    }
}
