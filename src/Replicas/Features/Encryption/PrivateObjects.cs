using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Types.Authority;

namespace Hhs.Replicas;

/// <summary>Finds and checks the private (end-to-end encrypted) objects in a store.</summary>
internal static class PrivateObjects
{
    /// <summary>Returns the ids of all private objects in the store. Groups are left out, because their logs have another format.</summary>
    public static IReadOnlyList<ContentHash> In(IJournal journal) =>
        [.. journal.ReplicatedObjects().Select(summary => summary.ObjectId).Where(id => IsPrivate(journal, id))];

    /// <summary>Returns the ids of all private objects and groups in the store.</summary>
    public static IReadOnlyList<ContentHash> WithGroupsIn(IJournal journal) =>
        [.. journal.ReplicatedObjects().Select(summary => summary.ObjectId).Where(id => HasMembers(journal, id))];

    /// <summary>Returns true if the object is stored, and is private or a group.</summary>
    public static bool HasMembers(IJournal journal, ContentHash id) => IsPrivate(journal, id) || StoredGroups.IsGroup(journal, id);

    /// <summary>
    /// Returns the id of the home object, or null if there is none.
    /// The home object is internal, and hidden from users.
    /// </summary>
    public static ContentHash? HomeIn(IJournal journal) => HomeFirstEntries.In(journal) is [var create, ..] ? create.Hash : null;

    /// <summary>
    /// Sorts objects into the order in which they are announced to peers: first the home object,
    /// then the smallest. If a relay runs out of space, it then holds the home object, which recovery needs, and as many other objects as possible.
    /// </summary>
    public static IEnumerable<ContentHash> HomeAndSmallestFirst(IEnumerable<ObjectSummary> stored, IJournal journal)
    {
        var home = HomeIn(journal);
        return stored.OrderBy(summary => summary.ObjectId != home).ThenBy(summary => summary.EntryCount).Select(summary => summary.ObjectId);
    }

    /// <summary>
    /// Returns the ids of the current home object, and of the home objects that this
    /// device used with earlier recovery phrases.
    /// </summary>
    public static IReadOnlySet<ContentHash> HomesIn(IJournal journal)
    {
        var homes = journal.Settings(StoreKeys.FormerHome).Select(setting => ContentHash.Parse(setting.Key.AsSpan(StoreKeys.FormerHome.Length))).ToHashSet();
        if (HomeIn(journal) is { } home) homes.Add(home);
        return homes;
    }

    /// <summary>Returns true if the object is stored and private.</summary>
    public static bool IsPrivate(IJournal journal, ContentHash id) =>
        journal.TryReadPayload(id, id, out var create) && create.Span.IndexOf(Type) >= 0 && LiteralReader.TryRead(create.Span, out var literal, out _)
            && (literal as Literal.Map)?.Text("type") == PrivateType.Id;

    /// <summary>
    /// Returns true if the object looks like some user's home object.
    /// The first entry of an ordinary private object adds the device that created it. The first entry of a home object adds no device.
    /// </summary>
    public static bool IsHome(IJournal journal, ContentHash id) => IsPrivate(journal, id) && journal.TryReadPayload(id, id, out var create)
        && LiteralReader.TryRead(create.Span, out var literal, out _) && literal is Literal.Map map && !map.Has("change");

    /// <summary>Returns the person who has signed the first entry of a home object, or null for any other object.</summary>
    public static KeyId? PersonOfHome(IJournal journal, ContentHash id) => IsHome(journal, id) && journal.TryReadPayload(id, id, out var create)
        && LiteralReader.TryRead(create.Span, out var literal, out _) && KeyId.TryParse((literal as Literal.Map)?.Text("author") ?? "", out var person)
        ? person
        : null;

    /// <summary>Returns true if the user owns any private object in the store.</summary>
    public static bool AreOwnedBy(PublicKey person, IJournal journal) =>
        In(journal).Any(id => journal.TryReadPayload(id, id, out var create) && create.Span.IndexOf(Encoding.ASCII.GetBytes(person.ToBase64())) >= 0);

    /// <summary>
    /// Returns the reason why an object cannot be private (end-to-end encrypted), or null if it can.
    /// Creating it in spite of that reason would give an object that nobody can read.
    /// </summary>
    /// <param name="create">The create payload of the contents.</param>
    /// <param name="types">The registered types.</param>
    public static Reject? WhyNotPrivate(Literal.Map create, TypeRegistry types)
    {
        string type = create.Text("type") ?? "";
        if (types.FindPrivate(type) is not { } known || known == types.Retired)
            return new(RejectCode.Unsupported, $"an object of the type '{Reject.Excerpt(type)}' cannot be private");
        return AuthorityRules.Read(create) is null ? null
            : new(RejectCode.InvalidOperation, "a private object has members with roles, and cannot use a permissions object");
    }

    private static ReadOnlySpan<byte> Type => "hhs-actors/sealed_v1"u8;
}
