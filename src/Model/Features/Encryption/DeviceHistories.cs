namespace Hhs.Model;

/// <summary>Knows which entries of a private object name each device and its person. That saves the searches for an ordinary writer's right.</summary>
/// <remarks>
/// For one judge, a device's right depends on a version only through the device's cards and revocations, and the changes of its person's rights.
/// So the right is the same at all versions that have all of those entries.
/// </remarks>
internal sealed class DeviceHistories(PrivateObject obj)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly Dictionary<string, Subject> _subjects = [];   // The devices and people, by key id.
    private int _seenPlainEntries;

    /// <summary>Returns the history of a device, if the version has all of it. A new entry in that history gives a new instance.</summary>
    /// <remarks>Also returns null for an unusual device, which has no card, cards of several people, or a long history. The caller must then search.</remarks>
    public DeviceHistory? Within(DagVersion version, string device)
    {
        if (Of(device) is not { } history) return null;
        foreach (int entry in history.Entries)
        {
            if (!_log.Includes(version, entry)) return null;
        }
        return history;
    }

    /// <summary>Returns the history of a device in the whole log, or null for an unusual device.</summary>
    public DeviceHistory? Of(string device)
    {
        for (; _seenPlainEntries < obj.Plain.Count; _seenPlainEntries++) Add(obj.Plain[_seenPlainEntries]);
        if (!_subjects.TryGetValue(device, out var subject)) return null;
        if (subject.EntriesOfHistory != subject.EntriesWithPerson) Update(device, subject);
        return subject.History;
    }

    /// <summary>Returns the public key of a device.</summary>
    public PublicKey KeyOf(DeviceHistory history) =>
        history.Key ??= obj.CardsIn(history.Claim.Entry).First(card => card.Device.KeyId.ToString() == history.Claim.Device).Device;

    private void Update(string device, Subject subject)
    {
        DeviceClaim[] claims = subject.Entries.Count > EntriesMax ? [] : [.. obj.Claims.Of(device, _log.FrontierVersion)];
        bool hasOnePerson = claims.Length > 0 && claims.All(claim => claim.Person == claims[0].Person);
        subject.Person = hasOnePerson ? SubjectOf(claims[0].Person) : null;
        subject.EntriesOfHistory = subject.EntriesWithPerson;
        subject.History = subject.Person is { Entries.Count: <= EntriesMax } person ? new(claims[0], [.. subject.Entries.Union(person.Entries)]) : null;
    }

    private void Add(int entry)
    {
        foreach (var tag in _log.TagsOf(entry))
        {
            if (KeyIdIn(tag) is not { } id) continue;
            var entries = SubjectOf(id).Entries;
            if (entries.Count <= EntriesMax && !entries.Contains(entry)) entries.Add(entry);
        }
    }

    private static string? KeyIdIn(Tag tag)
    {
        if (tag.Key == PrivateTags.RevokedDevice) return PrivateTags.ParseRevokedDevice(tag.Value).Device;
        // Each grant includes the lowest right, and each removal of a right includes the highest.
        bool namesPerson = tag.Key == PrivateTags.RightOf(Right.Read) || tag.Key == PrivateTags.RightOf(Right.Manage);
        return namesPerson || tag.Key is PrivateTags.Device or PrivateTags.Guest ? tag.Value : null;
    }

    private Subject SubjectOf(string id) => _subjects.TryGetValue(id, out var subject) ? subject : _subjects[id] = new();

    // A removed member can write any number of entries about one key.
    private const int EntriesMax = 8;

    private sealed class Subject
    {
        // The entries that name the key. The list ends once it exceeds EntriesMax.
        public List<int> Entries { get; } = [];

        public Subject? Person { get; set; }

        public DeviceHistory? History { get; set; }

        public int EntriesWithPerson => Entries.Count + (Person?.Entries.Count ?? 0);

        // The value of EntriesWithPerson when History was computed.
        public int EntriesOfHistory { get; set; }
    }
}

/// <summary>All entries that name a device, or change the rights of its only person.</summary>
internal sealed class DeviceHistory(DeviceClaim claim, int[] entries)
{
    /// <summary>One of the device's cards.</summary>
    public DeviceClaim Claim => claim;

    public int[] Entries => entries;

    /// <summary>The device's public key, or null until the card has been read.</summary>
    public PublicKey? Key { get; set; }
}
