using System.Collections.Immutable;
using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>The keys that one device has seen removed, their aliases, and the links that they know. It must not encrypt for them, whichever line it follows later.</summary>
/// <param name="Keys">Each key, with the line before its removal. A request from a chapter of that line cannot bring it back.</param>
/// <param name="Owners">The people whose ownership it has seen end.</param>
/// <param name="Struck">The devices that it has seen struck. No later card brings those back.</param>
internal sealed record Outsiders(
    ImmutableSortedDictionary<KeyId, Line?> Keys, ImmutableHashSet<KeyId> Owners, ImmutableHashSet<(KeyId Person, KeyId Device)> Struck)
{
    public static Outsiders None { get; } = new(ImmutableSortedDictionary<KeyId, Line?>.Empty, [], []);

    /// <param name="now">A seal that the device follows.</param>
    /// <param name="left">The line that it has left for a takeover, or null.</param>
    /// <param name="leaving">The subjects of the unsealed removals that it knows.</param>
    public Outsiders See(Line now, Line? left, IEnumerable<KeyId> leaving)
    {
        var (old, keys, owners) = (now.Before, Keys.ToBuilder(), Owners.ToBuilder());
        foreach (var key in now.Removed.Concat(old.Rights.Keys.Except(now.Rights.Keys))) keys[key] = old;
        foreach (var link in PeopleHitBy(now).SelectMany(old.LinksKnownTo)) keys.TryAdd(link, old);
        owners.UnionWith(OwnersOf(old).Except(OwnersOf(now)));
        if (left is null) owners.ExceptWith(OwnersOf(now).Except(OwnersOf(old)));

        var sponsor = (now.Request.Body as Request.Join)?.Link.KeyId ?? now.Request.Author;
        foreach (var key in now.Everybody.Except(old.Everybody))
        {
            if (keys.ContainsKey(sponsor) && left?.Everybody.Contains(key) != true) keys[key] = old;
            else if (now.IsDevice(key) && Struck.Contains((now.PersonOf(key), key))) keys[key] = old;
            else if (leaving.Contains(sponsor)) keys[key] = null;
            else if (keys.TryGetValue(key, out var removedAt) && removedAt?.Has(now.Chapter) != true) keys.Remove(key);
        }

        return new(keys.ToImmutable(), owners.ToImmutable(), Struck.Union(now.Struck.Except(old.Struck)));
    }

    /// <summary>The user accepts all who are present.</summary>
    public Outsiders Accept(Line line) =>
        new(Keys.RemoveRange(line.Everybody), Owners.Except(OwnersOf(line)), Struck.Except(line.Devices.Select(device => (line.PersonOf(device), device))));

    // A struck device has the secrets of its person's links too.
    private static IEnumerable<KeyId> PeopleHitBy(Line now) =>
        now.Request.Body is Removal.Strike strike && now.Removed.Contains(strike.Device) ? [strike.Person.KeyId] : now.Before.Rights.Keys.Except(now.Rights.Keys);

    private static IEnumerable<KeyId> OwnersOf(Line line) => line.Rights.Keys.Where(person => line.RightOf(person) == Right.Own);
}
