using System.Collections.Immutable;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Groups.Tests;

/// <summary>The keys that one device has seen removed, and their aliases. It must not encrypt for them, whichever line it follows later.</summary>
/// <param name="Keys">Each key, with the line before its removal. A request from a chapter of that line cannot bring it back.</param>
/// <param name="Owners">The people whose ownership it has seen end.</param>
internal sealed record Outsiders(ImmutableSortedDictionary<KeyId, Line?> Keys, ImmutableHashSet<KeyId> Owners)
{
    public static Outsiders None { get; } = new(ImmutableSortedDictionary<KeyId, Line?>.Empty, []);

    /// <param name="now">A seal that the device follows.</param>
    /// <param name="left">The line that it has left for a takeover, or null.</param>
    /// <param name="leaving">The subjects of the unsealed removals that it knows.</param>
    public Outsiders See(Line now, Line? left, IEnumerable<KeyId> leaving)
    {
        var (old, keys, owners) = (now.Before, Keys.ToBuilder(), Owners.ToBuilder());
        foreach (var key in now.Removed.Concat(old.Rights.Keys.Except(now.Rights.Keys))) keys[key] = old;
        owners.UnionWith(OwnersOf(old).Except(OwnersOf(now)));
        if (left is null) owners.ExceptWith(OwnersOf(now).Except(OwnersOf(old)));

        var sponsor = (now.Request.Body as Request.Join)?.Link.KeyId ?? now.Request.Author;
        foreach (var key in now.Everybody.Except(old.Everybody))
        {
            if (keys.ContainsKey(sponsor) && left?.Everybody.Contains(key) != true) keys[key] = old;
            else if (leaving.Contains(sponsor)) keys[key] = null;
            else if (keys.TryGetValue(key, out var removedAt) && removedAt?.Has(now.Chapter) != true) keys.Remove(key);
        }

        return new(keys.ToImmutable(), owners.ToImmutable());
    }

    /// <summary>The user accepts all who are present.</summary>
    public Outsiders Accept(Line line) => new(Keys.RemoveRange(line.Everybody), Owners.Except(OwnersOf(line)));

    private static IEnumerable<KeyId> OwnersOf(Line line) => line.Rights.Keys.Where(person => line.RightOf(person) == Right.Own);
}
