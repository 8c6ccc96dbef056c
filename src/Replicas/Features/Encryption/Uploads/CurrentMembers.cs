namespace Hhs.Replicas;

/// <summary>Tells which keys may read a private object at the local heads, and which entries they have signed. It needs no secret.</summary>
/// <remarks>An answer is kept until <see cref="Refresh"/>, so that a batch of changes to rights does not repeat each question for each entry.</remarks>
internal sealed class CurrentMembers(PrivateObject obj)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly Dictionary<string, bool> _answers = [];
    private DagVersion _refreshedAt = DagVersion.Empty;
    private (int Entries, RightsJudge Judge) _latest;

    /// <summary>Forgets the answers if rights may have changed.</summary>
    public void Refresh()
    {
        if (Judge.From.Tips.SequenceEqual(_refreshedAt.Tips)) return;
        _refreshedAt = Judge.From;
        _answers.Clear();
    }

    /// <summary>Forgets the answers for the devices that an admitted entry adds, because their own entries may follow in the same batch.</summary>
    public void OnAdmitted(int entry)
    {
        foreach (var tag in obj.Scope.TagsOf(entry, PrivateTags.Guest).Concat(obj.Scope.TagsOf(entry, PrivateTags.Device))) _answers.Remove(tag.Value);
    }

    /// <summary>Returns true for the key id of a device or person who may read, or of an open link.</summary>
    public bool Contains(string key)
    {
        if (_answers.TryGetValue(key, out bool known)) return known;
        if (_answers.Count == AnswersMax) _answers.Clear();
        return _answers[key] = Judge.Of(key, Heads) >= Right.Read || Judge.OfPerson(key, Heads) >= Right.Read || Judge.IsOpen(key, Heads);
    }

    /// <summary>Returns true for a person who reads, or whom a manager has removed. A removed member cannot invent such a person.</summary>
    public bool IsOrWasMember(string person) =>
        Contains(person) || obj.EntriesTagged(Heads, PrivateTags.TakenOf(Right.Read), person).Any(Judge.Counts);

    /// <summary>Returns the member's key or open link that an entry claims to be signed by, or null. The claim is not verified.</summary>
    public string? ClaimedSignerOf(Entry entry)
    {
        if (JoinIn(entry)?.Text("join") is { } link && KeyId.TryParse(link, out _) && Contains(link)) return link;
        return AuthorOf(entry) is { } author && Contains(author) ? author : null;
    }

    /// <summary>Like <see cref="ClaimedSignerOf"/>, but the key must have signed the entry's predecessors. The log may lack those.</summary>
    public string? VerifiedSignerOf(Entry entry)
    {
        if (ClaimedSignerOf(entry) is not { } signer || AuthorOf(entry) is not { } author) return null;
        bool isSigned = signer == author ? IsSignedByAuthor(entry, author) : IsSignedByLink(entry, author, signer);
        return isSigned ? signer : null;
    }

    /// <summary>Returns the key id that an entry names as its author, or null if it is malformed.</summary>
    public static string? AuthorOf(Entry entry) =>
        (entry.Payload as Literal.Map)?.Text(SignedPayload.Author) is { } author && KeyId.TryParse(author, out _) ? author : null;

    private DagVersion Heads => _log.FrontierVersion;

    private RightsJudge Judge
    {
        get
        {
            if (_latest.Entries != _log.Count) _latest = (_log.Count, obj.JudgeFrom(Heads));
            return _latest.Judge;
        }
    }

    private bool IsSignedByAuthor(Entry entry, string author) => PublicKeyOf(author) is { } key
        && BoundSignature.TryVerify((Literal.Map)entry.Payload, key, obj.Scope, obj.TypeId, entry.Header.PrevEntryHashes, out _);

    private bool IsSignedByLink(Entry entry, string device, string link)
    {
        if (Judge.OpenLinkAt(link, Heads) is not { } opening) return false;
        if (AccessChange.Read(JoinIn(entry)!, isVerified: false) is not AccessChange.Joins join) return false;
        var statement = AccessChange.JoinStatement(device, obj.Id, entry.Header.PrevEntryHashes);
        return SignedStatement.IsSigned(statement, AccessChange.JoinProtocol, join.ByLink, opening.Link);
    }

    private PublicKey? PublicKeyOf(string key)
    {
        if (obj.Owners.TryGetValue(key, out var owner)) return owner.Person;
        if (obj.CardsOf(key, Heads).FirstOrDefault() is { } ofDevice) return ofDevice.Device;
        var cards = obj.EntriesTagged(Heads, PrivateTags.Person, key).SelectMany(obj.CardsIn);
        return cards.FirstOrDefault(card => card.Person.KeyId.ToString() == key)?.Person;
    }

    private static Literal.Map? JoinIn(Entry entry) =>
        (entry.Payload as Literal.Map)?["change"] is Literal.Array { Items: [Literal.Map only] } && only.Has("join") ? only : null;

    private const int AnswersMax = 1_024;
}
