using System.CommandLine.Parsing;
using Hhs.Actors.Node;

namespace Hhs.Node;

/// <summary>Parses and checks the indices of a text or list, for <c>hhs insert</c>, <c>delete</c> and <c>move</c>.</summary>
internal static class Indices
{
    /// <summary>Returns a parser for an index. If <paramref name="min"/> is negative, -1 is accepted and means the end.</summary>
    public static Func<ArgumentResult, int> IndexParser(string name, int min) =>
        Numbers.Parser(name, min < 0 ? "0, 3 or -1 for the end" : "0 or 3", min, int.MaxValue);

    /// <summary>Resolves -1 to the end of a text or list, and throws if the index is out of range.</summary>
    public static int ResolveIndex(int at, int length)
    {
        if (at == -1) return length;
        if (at < 0 || at > length) throw CommandException.BadInput($"there is no index {at}: it goes from 0 to {length}, and -1 is the end");
        return at;
    }

    public static void RequireRange(int from, int count, int length)
    {
        if (from < 0 || count < 1 || from > length - count)
            throw CommandException.BadInput($"there is no such range: the length is {length}, and indices begin at 0");
    }

    /// <summary>Pins the handle to one version for both reading and writing, because a change that arrives in between would shift the indices.</summary>
    public static async Task<ObjectHandle> PinVersionAsync(ObjectHandle handle, string[] at) =>
        handle.At(ObjectCommand.ParseVersion(at) ?? (await handle.StatusAsync()).Frontier);
}
