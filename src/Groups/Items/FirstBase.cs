using System.Collections.Immutable;

namespace Hhs.Groups;

/// <summary>The first state of a group that continues a space or another group.</summary>
/// <remarks>
/// It lists the source's id among the devices, with the number 1. Every later base keeps that, so a member can tell which space the group continues.
/// It also keeps a group without any write from counting as unused.
/// </remarks>
internal static class FirstBase
{
    public static byte[] Write(GroupItems items, ContentHash source) =>
        BaseCodec.Write(new(items, ImmutableDictionary<KeyId, long>.Empty.Add(new(source), 1)));

    public static bool Continues(GroupState state, ContentHash source) => state.Numbers.ContainsKey(new(source));

    public static bool HasSource(GroupState state, Roster roster) => state.Numbers.Keys.Any(key => roster.FindReader(key) is null);
}
