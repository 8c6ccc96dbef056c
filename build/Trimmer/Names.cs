using Mono.Cecil;

namespace Hhs.Trimmer;

/// <summary>Shortens the names in a type. Types and methods keep the names that the source gives them, so a stack trace stays readable.</summary>
internal static class Names
{
    public static void Shorten(TypeDefinition type)
    {
        if (type.IsNested && IsGenerated(type)) Rename(type, SourceNameOf(type), type.DeclaringType.NestedTypes);
        foreach (var (index, field) in type.Fields.Index()) field.Name = $"_{index}";
        foreach (var method in type.Methods.Where(method => !method.IsPInvokeImpl)) Shorten(method);
    }

    public static bool IsGenerated(IMemberDefinition member) => member.Name.StartsWith('<');

    private static void Shorten(MethodDefinition method)
    {
        var siblings = method.DeclaringType.Methods;
        if (IsGenerated(method) && !method.IsVirtual) Rename(method, SourceNameOf(method), siblings);
        // An explicit implementation is named after its interface, but is found without its name.
        if (method.IsPrivate && method.HasOverrides && method.Name.Contains('.')) Rename(method, "_", siblings);
        foreach (var parameter in method.Parameters)
        {
            parameter.Name = null;
            parameter.HasConstant = false;
            parameter.Attributes = ParameterAttributes.None;
            parameter.CustomAttributes.Clear();
        }
    }

    // The compiler names a lambda in Run "<Run>b__3_0", and its state machine "<<Run>b__3_0>d". The class of its variables is "<>c__DisplayClass3_0".
    private static string SourceNameOf(IMemberDefinition member) => member.Name.TrimStart('<').Split('>', '<', '.')[0] is { Length: > 0 } name ? name : "_";

    // A mark in front costs less than one behind, because names with the same ending share their bytes.
    private static void Rename(IMemberDefinition member, string name, IEnumerable<IMemberDefinition> siblings)
    {
        var taken = siblings.Select(sibling => sibling.Name).ToHashSet();
        member.Name = Enumerable.InfiniteSequence(1, 1).Select(number => $"{number}{name}").Prepend(name).First(free => !taken.Contains(free));
    }
}
