using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Linker;

namespace Hhs.Trimmer;

/// <summary>Replaces the calls of closed types' auto-properties by the use of their fields. ILLink then removes the accessors that nothing calls.</summary>
internal sealed class AccessorStep : LibraryStep
{
    protected override void Run(LinkContext context)
    {
        var accessors = ClosedTypes.Where(type => !IsOfRuntime(type)).SelectMany(type => type.Methods)
            .Where(method => FieldUseOf(method) is not null).ToHashSet();
        foreach (var body in Bodies)
        {
            foreach (var call in body.Instructions.Where(instruction => instruction.OpCode.Code is Code.Call or Code.Callvirt))
            {
                if (context.TryResolve((MethodReference)call.Operand) is { } method && accessors.Contains(method)) Inline(call, method, body.Method.Module);
            }
        }
    }

    private static void Inline(Instruction call, MethodDefinition accessor, ModuleDefinition caller)
    {
        var use = FieldUseOf(accessor)!;
        var field = ((FieldReference)use.Operand).Resolve();
        if (IsInternal(field.DeclaringType)) field.IsAssembly = true;
        else field.IsPublic = true;
        field.IsInitOnly = false;
        var imported = caller.ImportReference(field);
        var owner = ((MethodReference)call.Operand).DeclaringType;
        call.OpCode = use.OpCode;
        call.Operand = owner.IsGenericInstance ? new FieldReference(field.Name, imported.FieldType, owner) : imported;
    }

    private static Instruction? FieldUseOf(MethodDefinition method)
    {
        if (method is not { IsSpecialName: true, IsConstructor: false, IsStatic: false, IsVirtual: false, HasBody: true }) return null;
        var use = method.Body.Instructions.ToArray() switch
        {
            [{ OpCode.Code: Code.Ldarg_0 }, { OpCode.Code: Code.Ldfld } load, { OpCode.Code: Code.Ret }] => load,
            [{ OpCode.Code: Code.Ldarg_0 }, { OpCode.Code: Code.Ldarg_1 }, { OpCode.Code: Code.Stfld } store, { OpCode.Code: Code.Ret }] => store,
            _ => null,
        };
        return use?.Operand is FieldReference field && field.Name == $"<{method.Name[4..]}>k__BackingField" ? use : null;
    }
}
