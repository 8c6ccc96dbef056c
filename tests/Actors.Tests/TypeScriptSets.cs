using Hhs.Actors.Node;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Tests;

internal static class TypeScriptSets
{
    /// <summary>Creates a set in the format of the TypeScript version. Equal options create the same set on every node.</summary>
    public static async Task<SetHandle> CreateTypeScriptSetAsync(this NodeObjects objects, SetOptions options) =>
        new(await objects.CreateAsync(SetPayloads.Create(options, forOriginals: true)));
}
