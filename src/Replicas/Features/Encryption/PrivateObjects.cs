using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Private;

/// <summary>Private objects among those of a store.</summary>
internal static class PrivateObjects
{
    /// <summary>All of them.</summary>
    public static IReadOnlyList<ContentHash> In(IJournal journal) => [.. journal.Objects.Select(one => one.ObjectId).Where(id => Is(journal, id))];

    /// <summary>The home of the person to whom the store belongs: people need not know that there is one. Null if there is none.</summary>
    public static ContentHash? HomeIn(IJournal journal) => HomeBeginning.In(journal) is [var create, ..] ? create.Hash : null;

    /// <summary>The order in which peers are offered objects. A relay that gets full then has what the recovery phrase leads to, and most objects.</summary>
    public static IEnumerable<ContentHash> HomeAndSmallestFirst(IEnumerable<ObjectSummary> stored, IJournal journal)
    {
        var home = HomeIn(journal);
        return stored.OrderBy(one => one.ObjectId != home).ThenBy(one => one.EntryCount).Select(one => one.ObjectId);
    }

    /// <summary>The person's home, and those of this device's earlier recovery phrases.</summary>
    public static IReadOnlySet<ContentHash> HomesIn(IJournal journal)
    {
        var homes = journal.Settings(StoreKeys.FormerHome).Select(kept => ContentHash.Parse(kept.Key.AsSpan(StoreKeys.FormerHome.Length))).ToHashSet();
        if (HomeIn(journal) is { } home) homes.Add(home);
        return homes;
    }

    /// <summary>Whether an object is one.</summary>
    public static bool Is(IJournal journal, ContentHash id) =>
        journal.TryReadPayload(id, id, out var create) && create.Span.IndexOf(Type) >= 0 && LiteralReader.TryRead(create.Span, out var literal, out _)
            && (literal as Literal.Map)?.Text("type") == SealedType.Id;

    /// <summary>Whether an object is somebody's home, as far as a stranger can tell: the owner's own key has made it, and no device with a card.</summary>
    public static bool IsHome(IJournal journal, ContentHash id) => Is(journal, id) && journal.TryReadPayload(id, id, out var create)
        && LiteralReader.TryRead(create.Span, out var literal, out _) && literal is Literal.Map map && !map.Has("change");

    /// <summary>Whether a person owns one of them.</summary>
    public static bool AreOwnedBy(PublicKey person, IJournal journal) =>
        In(journal).Any(id => journal.TryReadPayload(id, id, out var create) && create.Span.IndexOf(Encoding.ASCII.GetBytes(person.ToBase64())) >= 0);

    /// <summary>Why an object cannot be private: nobody could read it. Null if it can.</summary>
    /// <param name="create">What it would be for its members.</param>
    /// <param name="types">The types known here.</param>
    public static Reject? WhyNot(Literal.Map create, TypeRegistry types)
    {
        string type = create.Text("type") ?? "";
        if (RuleSet.IsOfOriginal(type) || !types.TryGet(type, out var known) || !known.CanBeNested)
            return new(RejectCode.Unsupported, $"an object of the type '{Reject.Excerpt(type)}' cannot be private");
        return AuthorityRules.Read(create) is null ? null
            : new(RejectCode.InvalidOperation, "a private object has members with roles, and no capability object");
    }

    private static ReadOnlySpan<byte> Type => "hhs-actors/sealed_v1"u8;
}
