using Mono.Cecil;

namespace Hhs.Trimmer;

/// <summary>Shortens the names in a type. A stack trace still names each type, and each asynchronous or virtual method.</summary>
internal static class Names
{
    /// <summary>Numbers the fields, and the methods that no other type overrides or implements.</summary>
    public static void NumberMembers(TypeDefinition type, Func<MethodDefinition, bool> isReflected)
    {
        foreach (var (index, field) in type.Fields.Index()) field.Name = $"_{index}";
        // The runtime finds the methods whose names begin with two underscores.
        var methods = type.Methods.Where(method => method is { IsVirtual: false, IsConstructor: false, HasBody: true, Name: not ['_', '_', ..] });
        foreach (var method in methods.Where(method => !isReflected(method))) Rename(method, "_", type.Methods);
    }

    /// <summary>Shortens the names that the compiler has made up, and removes those of parameters.</summary>
    public static void Shorten(TypeDefinition type)
    {
        if (type.IsNested && IsGenerated(type)) Rename(type, SourceNameOf(type), type.DeclaringType.NestedTypes);
        foreach (var method in type.Methods.Where(method => !method.IsPInvokeImpl && !method.IsInternalCall))
        {
            if (IsGenerated(method) && !method.IsVirtual) Rename(method, "_", type.Methods);
            // An explicit implementation is named after its interface, but is found without its name. The runtime knows an [Intrinsic] one by name.
            if (method is { IsPrivate: true, HasOverrides: true, HasCustomAttributes: false } && method.Name.Contains('.')) Rename(method, "_", type.Methods);
            foreach (var parameter in method.Parameters) Clear(parameter);
        }
    }

    public static bool IsGenerated(IMemberDefinition member) => member.Name.StartsWith('<');

    private static void Clear(ParameterDefinition parameter)
    {
        parameter.Name = null;
        parameter.HasConstant = false;
        parameter.Attributes = ParameterAttributes.None;
        parameter.CustomAttributes.Clear();
    }

    // The state machine of Run is "<Run>d__3", and that of a lambda in it "<<Run>b__3_0>d". The class of its variables is "<>c__DisplayClass3_0".
    private static string SourceNameOf(TypeDefinition type) => type.Name.TrimStart('<').Split('>', '<', '.')[0] is { Length: > 0 } name ? name : "_";

    // A number in front costs less than one behind, because names with the same ending share their bytes.
    private static void Rename(IMemberDefinition member, string name, IEnumerable<IMemberDefinition> siblings)
    {
        var taken = siblings.Select(sibling => sibling.Name).ToHashSet();
        member.Name = Enumerable.InfiniteSequence(1, 1).Select(number => $"{number}{name}").Prepend(name).First(free => !taken.Contains(free));
    }
}
