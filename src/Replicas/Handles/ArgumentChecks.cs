using System.Runtime.CompilerServices;

namespace Hhs.Replicas;

/// <summary>Argument checks of public calls. They run on the caller's thread, before anything is sent to an object.</summary>
internal static class ArgumentChecks
{
    /// <summary>Returns the argument if it is not null.</summary>
    /// <exception cref="ArgumentNullException">The argument is null.</exception>
    public static T NotNull<T>(T value, [CallerArgumentExpression(nameof(value))] string name = "") => value ?? throw new ArgumentNullException(name);

    /// <summary>Returns a copy of the list, so that the caller's later changes to the list have no effect.</summary>
    /// <exception cref="ArgumentNullException">The list or an item is null.</exception>
    public static T[] CopyNotNull<T>(IEnumerable<T> items, [CallerArgumentExpression(nameof(items))] string name = "")
    {
        T[] copy = [.. NotNull(items, name)];
        return Array.Exists(copy, static item => item is null) ? throw new ArgumentNullException(name, "an item is null") : copy;
    }
}
