using System.Runtime.CompilerServices;

namespace Hhs.Actors.Node;

/// <summary>Argument checks of public calls. They run on the caller's thread, before anything is sent to an object.</summary>
internal static class Given
{
    /// <summary>The argument itself.</summary>
    /// <exception cref="ArgumentNullException">It is null.</exception>
    public static T NotNull<T>(T value, [CallerArgumentExpression(nameof(value))] string name = "") => value ?? throw new ArgumentNullException(name);

    /// <summary>A copy of a list, so that the caller can go on changing the list.</summary>
    /// <exception cref="ArgumentNullException">The list or an item is null.</exception>
    public static T[] Items<T>(IEnumerable<T> items, [CallerArgumentExpression(nameof(items))] string name = "")
    {
        T[] copy = [.. NotNull(items, name)];
        return Array.Exists(copy, static item => item is null) ? throw new ArgumentNullException(name, "an item is null") : copy;
    }
}
