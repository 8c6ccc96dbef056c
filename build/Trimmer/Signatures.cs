using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Hhs.Trimmer;

/// <summary>Declares variables, fields and parameters as <c>object</c> instead of as their class, so that most signatures become equal.</summary>
/// <remarks>The runtime does not verify code, and treats all references alike. Objects keep their types, and casts are still checked.</remarks>
internal static class Signatures
{
    public static void EraseLocals(MethodBody body)
    {
        foreach (var variable in body.Variables) variable.VariableType = Erased(variable.VariableType);
    }

    public static void Erase(TypeDefinition type, Func<MethodDefinition, bool> isReflected)
    {
        foreach (var field in type.Fields.Where(field => !field.HasConstant)) field.FieldType = Erased(field.FieldType);
        // Overloads and overrides are told apart by their signatures.
        var single = type.Methods.GroupBy(method => (method.Name, method.Parameters.Count)).Where(same => same.Count() == 1).Select(same => same.Single());
        foreach (var method in single.Where(method => method is { IsVirtual: false, HasBody: true } && (Names.IsGenerated(method) || !isReflected(method))))
        {
            method.ReturnType = Erased(method.ReturnType);
            foreach (var parameter in method.Parameters) parameter.ParameterType = Erased(parameter.ParameterType);
        }
    }

    /// <summary>Makes a reference fit its member again.</summary>
    public static void EraseAsIn(IMemberDefinition target, MemberReference reference)
    {
        if (reference is FieldReference field) field.FieldType = As(((FieldDefinition)target).FieldType, field.FieldType);
        if (reference is not MethodReference call || target is not MethodDefinition method) return;
        call.ReturnType = As(method.ReturnType, call.ReturnType);
        foreach (var (declared, used) in method.Parameters.Zip(call.Parameters)) used.ParameterType = As(declared.ParameterType, used.ParameterType);

        TypeReference As(TypeReference declared, TypeReference used) =>
            declared.MetadataType == MetadataType.Object ? reference.Module.TypeSystem.Object : used;
    }

    public static bool IsClass(TypeReference type) =>
        type is { MetadataType: MetadataType.Class or MetadataType.String } or GenericInstanceType { IsValueType: false };

    private static TypeReference Erased(TypeReference type) => IsClass(type) ? type.Module.TypeSystem.Object : type;
}
