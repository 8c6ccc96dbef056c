using System.Reflection;
using System.Reflection.Emit;

namespace Hhs.Hosting.Tests.Stress;

/// <summary>Finds the methods of other assemblies that a class calls, by reading its IL.</summary>
internal static class CalledMethods
{
    /// <summary>The public methods and accessors of <paramref name="api"/> that none of the callers calls.</summary>
    public static IEnumerable<string> Missing(Type api, params Type[] callers)
    {
        var called = callers.SelectMany(In).ToList();
        return api.GetMethods(Declared).Where(method => method.IsPublic && !called.Exists(method.HasSameMetadataDefinitionAs)).Select(method => $"{method}");
    }

    // Lambdas and async methods are compiled into nested classes.
    private static IEnumerable<MethodBase> In(Type type) =>
        type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared)).SelectMany(In).Concat(type.GetNestedTypes(Declared).SelectMany(In));

    private static IEnumerable<MethodBase> In(MethodBase method)
    {
        byte[] code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (int at = 0; at + sizeof(int) < code.Length; at++)
        {
            if (code[at] != OpCodes.Call.Value && code[at] != OpCodes.Callvirt.Value) continue;
            if (Resolve(method.Module, BitConverter.ToInt32(code, at + 1)) is { } called) yield return called;
        }
    }

    private static MethodBase? Resolve(Module module, int token)
    {
        try
        {
            return module.ResolveMethod(token);
        }
        catch (Exception failure) when (failure is ArgumentException or BadImageFormatException)
        {
            return null;   // the byte was a part of an operand
        }
    }

    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;
}
