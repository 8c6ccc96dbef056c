namespace Hhs.Groups;

/// <summary>Tells which device and person wrote an entry of a space with rules, and with which right. It asks the private object around the space.</summary>
/// <remarks>The numbers and versions that callers pass are those of the decrypted log. Source: docs/protocol/ruled-spaces.md#authors.</remarks>
internal sealed class EntryAuthors(DecryptedContents contents)
{
    private readonly PrivateObject _outer = contents.Outer;
    private readonly Dictionary<string, RuleAuthor?> _byDevice = new(StringComparer.Ordinal);   // For entries that know all of _cachedJudge's version.
    private RightsJudge? _cachedJudge;
    private (DagVersion? From, RightsJudge Judge) _latest;   // All entries under one seal are judged from the same version.

    public string Founder => _outer.AuthorOf(0);

    /// <summary>Returns an entry's author as the rules see her, or null if her device may not write.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="from">The version whose revocations count. They can be concurrent with the entry.</param>
    public RuleAuthor? Of(int entry, DagVersion from)
    {
        var at = _outer.Scope.Log.VersionOf(contents.OuterNumberOf(entry));
        if (_latest.From != from) _latest = (from, _outer.JudgeFrom(contents.OuterVersionOf(from)));
        var (device, judge) = (DeviceOf(entry), _latest.Judge);
        if (!_outer.Scope.Log.Includes(at, judge.From)) return Find(device, at, judge);

        // The entry follows every change of rights that counts, as most do. So its author is that of the device's other such entries.
        if (judge != _cachedJudge) _byDevice.Clear();
        _cachedJudge = judge;
        return _byDevice.TryGetValue(device, out var known) ? known : _byDevice[device] = Find(device, at, judge);
    }

    public string DeviceOf(int entry) => _outer.AuthorOf(contents.OuterNumberOf(entry));

    public string PersonOf(int entry) => _outer.PersonOf(contents.OuterNumberOf(entry));

    public bool IsOwnerKey(string key) => _outer.Owners.ContainsKey(key);

    public string OwnPerson
    {
        get
        {
            var (device, latest) = (contents.WritingDevice!(), _outer.Scope.Log.FrontierVersion);
            if (Find(device, latest, _outer.JudgeFrom(latest)) is { } writer) return writer.Person;
            return _outer.CardsOf(device, latest).FirstOrDefault()?.Person.KeyId.ToString() ?? device;
        }
    }

    /// <summary>Returns the sorted ids of the invitations by which a person has joined, at a version of the encrypted log.</summary>
    public string[] LinksOf(string person, DagVersion at, RightsJudge judge)
    {
        var joins = _outer.EntriesTagged(at, PrivateTags.Person, person).Where(entry => _outer.Claims.JoinIn(entry) is not null && judge.Counts(entry));
        return [.. joins.Select(entry => _outer.Claims.JoinIn(entry)!.Link!).Distinct().Order(StringComparer.Ordinal)];
    }

    // Returns the author of a device's entry at a version of the encrypted log, or null if the device may not write there.
    private RuleAuthor? Find(string device, DagVersion at, RightsJudge judge)
    {
        var right = judge.Of(device, at);
        if (right < Right.Write) return null;
        string person = IsOwnerKey(device) ? device : judge.DeviceOf(device, at)!.Value.Person;
        return new(person, NameOf(right), LinksOf(person, at, judge));
    }

    private static string NameOf(Right right) => right switch
    {
        Right.Own => "own",
        Right.Manage => "manage",
        _ => "write",
    };
}
