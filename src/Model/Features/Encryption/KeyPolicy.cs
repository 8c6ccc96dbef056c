namespace Hhs.Model;

/// <summary>Decides who may get a key of a private object at one version. All code that sends keys asks <see cref="RecipientOf"/>.</summary>
/// <remarks>
/// A key cannot be taken back, so this is stricter than the right to read. No entry's validity depends on it.
/// Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class KeyPolicy(PrivateObject obj, RightsJudge judge)
{
    private readonly DagVersion _at = judge.From;
    private readonly Dictionary<string, KeyRecipient?> _devices = [], _links = [];

    /// <summary>Finds the members who get no keys until a manager decides.</summary>
    public DisputedMembers Disputes => field ??= new(obj, judge, Decisions);

    /// <summary>Finds the managers' entries that admit nobody to new keys.</summary>
    public DisputedDecisions Decisions { get; } = new(obj, judge);

    /// <summary>Finds the removals that require a new key.</summary>
    public RotationTriggers Removals { get; } = new(obj, judge);

    /// <summary>All who may get a key.</summary>
    public IReadOnlyList<KeyRecipient> Recipients => field ??= [.. Candidates.Select(RecipientOf).OfType<KeyRecipient>()];

    /// <summary>Returns an owner's own key, an invitation link or a device as a recipient, or null if it must get no key.</summary>
    public KeyRecipient? RecipientOf(string key) => OwnerOf(key) ?? LinkOf(key) ?? DeviceOf(key);

    /// <summary>Returns true if an invitation link may still get keys and admit guests.</summary>
    public bool IsUsable(string link) => LinkOf(link) is not null;

    private IEnumerable<string> Candidates => obj.Owners.Keys.Union(PrivateTags.OfRecipients.SelectMany(obj.Scope.TagsWithKey).Select(tag => tag.Value));

    private KeyRecipient? OwnerOf(string key) => obj.Owners.TryGetValue(key, out var owner) ? new(ContentHash.Parse(key), owner.Boxes) : null;

    private KeyRecipient? DeviceOf(string key) => _devices.TryGetValue(key, out var known) ? known : _devices[key] = DecideDevice(key);

    private KeyRecipient? LinkOf(string key) => _links.TryGetValue(key, out var known) ? known : _links[key] = DecideLink(key);

    private KeyRecipient? DecideDevice(string device)
    {
        if (judge.DeviceOf(device, _at) is not var (person, _)) return null;
        if (judge.OfPerson(person, _at) < Right.Read || Disputes.IsShutOut(person)) return null;
        var card = obj.Claims.Of(device, _at).First(claim => claim.Person == person);
        return new(ContentHash.Parse(device), () => obj.Claims.BoxKeysOf(card));
    }

    private KeyRecipient? DecideLink(string id)
    {
        if (judge.OpeningOf(id, _at) is not { } opening || !Decisions.IsTrusted(opening)) return null;
        // A void closing may have been right, for example because the link had leaked.
        // But a former manager can copy any opening to an old version, and close it there.
        if (Decisions.NotUndone(PrivateTags.Closed, id).Any(closing => obj.Scope.Log.Precedes(opening, closing))) return null;
        if (Decisions.EndingsOf(id).Any()) return null;
        var link = new MemberRoster(obj, _at).LinkOf(id)!;
        if (link.Used >= link.Terms.Uses || judge.Of(link.Maker, _at) < Right.Manage) return null;
        // Each device that made or used the link has its secret, and so gets every key that the link gets.
        var holders = link.Entries.Select(obj.AuthorOf).Append(link.Maker);
        if (holders.Any(holder => (OwnerOf(holder) ?? DeviceOf(holder)) is null)) return null;
        return new(ContentHash.Parse(id), link.Terms.Boxes);
    }
}
